package io.holdfast.releases;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides what the manual of a release shows. It shows a name if the name's last word occurs in its
 * code spans or code blocks, or in the sources of the examples. Letter case, hyphens and
 * underscores do not count, because settings and fields have several spellings.
 */
record Manual(Set<String> words) {
  private static final Pattern PAGE =
      Pattern.compile("README\\.md|docs/(?!adr/|internals/).*\\.md");
  private static final Pattern EXAMPLE =
      Pattern.compile("examples/(?!.*target/).*\\.(md|java|properties|yaml)");
  private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]+`");
  private static final Pattern WORD = Pattern.compile("[A-Za-z][\\w-]*");
  private static final Pattern CONSTRUCTION = Pattern.compile("\\bnew (?:\\w+\\.)*(\\w+)");
  private static final Pattern OWN_TYPE = Pattern.compile("io\\.holdfast\\.[\\w.$]+");

  /** Collects the words from a source tree. */
  static Manual of(Path root) throws IOException {
    List<String> code = new ArrayList<>();
    for (String top : List.of("README.md", "docs", "examples")) {
      try (Stream<Path> files = Files.walk(root.resolve(top))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          String name = root.relativize(file).toString();
          if (PAGE.matcher(name).matches() || EXAMPLE.matcher(name).matches()) {
            String text = Files.readString(file);
            code.addAll(name.endsWith(".md") ? find(CODE, text) : List.of(text));
          }
        }
      }
    }
    return ofCode(String.join("\n", code));
  }

  /** A call of a constructor also counts as a word of its own, such as {@code newplan}. */
  static Manual ofCode(String code) {
    return new Manual(Set.copyOf(wordsOf(CONSTRUCTION.matcher(code).replaceAll("$0 new$1"))));
  }

  static Manual read(Path file) throws IOException {
    return new Manual(Set.copyOf(wordsOf(Files.readString(file))));
  }

  void write(Path file) throws IOException {
    String all = String.join(" ", new TreeSet<>(words));
    Files.writeString(file, all.replaceAll("(.{120,}?) ", "$1\n") + "\n");
  }

  boolean shows(String name) {
    List<String> all = wordsOf(name);
    return all.isEmpty() || words.contains(last(all));
  }

  /**
   * Returns what the manual shows of a part of a record. The wire protocol, etcd's JSON gateway and
   * the stored data count as a whole, because libraries, etcd's clients and members depend on them.
   */
  Facts shown(String part, Facts recorded) {
    return switch (part) {
      case "rpcs", "scenarios/gateway", "scenarios/data" -> recorded;
      case "flags", "settings" -> named(recorded);
      case "options" -> named(recorded).edited((name, fact) -> retain(fact.path("options")));
      case "classes", "class-paths" -> recorded.edited((name, fact) -> retain(fact));
      default ->
          recorded
              .only(recorded.names().stream().filter(this::showsStep).toList())
              .edited(this::retainInResult);
    };
  }

  private Facts named(Facts recorded) {
    return recorded.only(recorded.names().stream().filter(this::shows).toList());
  }

  /** Whether it shows each option of a command, or the route of a request. */
  private boolean showsStep(String line) {
    return Step.parse(line, word -> word).arguments().stream()
        .filter(word -> word.startsWith("--") || word.startsWith("/api/"))
        .map(word -> word.replaceFirst("^(--[^=]*|/api/v1/[^/?]*).*", "$1"))
        .allMatch(this::shows);
  }

  private void retainInResult(String step, JsonNode result) {
    if (step.startsWith("metrics") || step.startsWith("routes ")) {
      retain(result);
    } else {
      Stream.of("json", "table", "settings").map(result::path).forEach(this::retainDeeply);
    }
  }

  private void retainDeeply(JsonNode value) {
    retain(value);
    value.forEach(this::retainDeeply);
  }

  private void retain(JsonNode value) {
    if (value instanceof ObjectNode object) {
      object.properties().removeIf(field -> !shows(field.getKey()));
    }
  }

  /**
   * Returns those of SigTest's findings that concern a shown class. Of its lost members, only the
   * shown ones count.
   *
   * @param signatures the lines of the release's signature file
   */
  List<String> shownFindings(List<String> findings, List<String> signatures) {
    Set<String> types = shownTypes(signatures);
    return findings.stream().filter(finding -> concerns(finding, types)).toList();
  }

  private boolean concerns(String finding, Set<String> types) {
    List<String> names = find(OWN_TYPE, finding.replaceFirst("\\(.*", ""));
    if (names.isEmpty() || types.contains(last(names))) {
      return true;
    }
    String member = last(names);
    String type = member.substring(0, member.lastIndexOf('.'));
    return types.contains(type) && (!finding.endsWith(" is lost") || showsMember(type, member));
  }

  private boolean showsMember(String type, String member) {
    return shows(member.endsWith("init") ? "new" + last(wordsOf(type)) : member);
  }

  /** A program also uses, without naming them, the types in the signatures of shown members. */
  private Set<String> shownTypes(List<String> signatures) {
    Map<String, List<String>> uses = new HashMap<>();
    String type = "";
    for (String line : signatures) {
      if (line.startsWith("CLSS ")) {
        type = Signatures.className(line);
        uses.put(type, new ArrayList<>());
      } else if (line.matches("(supr|intf) .*")
          || (line.matches("(meth|fld|cons) .*")
              && showsMember(type, line.replaceFirst("\\(.*| = .*", "")))) {
        uses.get(type).addAll(find(OWN_TYPE, line));
      }
    }
    Set<String> shown = new HashSet<>();
    uses.keySet().stream().filter(this::shows).forEach(named -> add(named, uses, shown));
    return shown;
  }

  private static void add(String type, Map<String, List<String>> uses, Set<String> shown) {
    if (shown.add(type)) {
      uses.getOrDefault(type, List.of()).forEach(used -> add(used, uses, shown));
    }
  }

  private static String last(List<String> all) {
    return all.get(all.size() - 1);
  }

  private static List<String> wordsOf(String text) {
    return find(WORD, text).stream()
        .map(word -> word.replaceAll("[-_]", "").toLowerCase(Locale.ROOT))
        .toList();
  }

  private static List<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group).toList();
  }
}
