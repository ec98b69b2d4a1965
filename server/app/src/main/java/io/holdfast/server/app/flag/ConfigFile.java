package io.holdfast.server.app.flag;

import io.holdfast.formats.text.FileText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * The YAML file of {@code --config-file}, as etcd reads it: flags' names as keys, sections such as
 * {@code peer-transport-security}, durations also as whole nanoseconds. Only plain values are built
 * from it, never objects.
 */
final class ConfigFile {
  private static final int BYTES_MAX = 1 << 20;
  private static final Pattern WHOLE_NUMBER = Pattern.compile("\\d+");
  private static final Pattern BEHIND_LINE = Pattern.compile("(?<!\\h)\\h+$", Pattern.MULTILINE);
  private static final Pattern AROUND_KEY =
      Pattern.compile("^\\h*(?:- *)?(?:[\\w-]+:\\h+)?", Pattern.MULTILINE);
  private static final Pattern WIDE_BLANK = Pattern.compile("[\\h&&[^ \t]]");
  private static final String CLIENTS = "client-transport-security";

  /** What the names of flags begin with whose keys stand in a section. */
  private static final Map<String, String> PREFIXES =
      Map.of(CLIENTS, "", "peer-transport-security", "peer-", "socket-options", "socket-");

  private final String path;
  private final UnaryOperator<String> expansion;
  private final Map<String, Setting> values = new LinkedHashMap<>();

  private ConfigFile(String path, UnaryOperator<String> expansion) {
    this.expansion = expansion;
    this.path = path;
  }

  /**
   * @param named the setting that names the file
   * @return values by flag's name, not yet checked
   * @throws UsageException when the file cannot be read or holds a key that is no flag
   */
  static Map<String, Setting> read(Setting named) {
    byte[] content = contentOf(named);
    try {
      return parse(named.value(), withPlainBlanks(FileText.read(content, false).text()));
    } catch (IllegalArgumentException otherEncoding) {
      throw new UsageException(named.value() + ": " + otherEncoding.getMessage());
    }
  }

  /**
   * Without blanks behind lines, and with plain ones around keys: YAML takes those of web pages and
   * of Japanese keyboards for a part of a key or value.
   */
  private static String withPlainBlanks(String content) {
    return AROUND_KEY
        .matcher(BEHIND_LINE.matcher(content).replaceAll(""))
        .replaceAll(
            around -> Matcher.quoteReplacement(WIDE_BLANK.matcher(around.group()).replaceAll(" ")));
  }

  static Map<String, Setting> parse(String path, String content) {
    Object root = load(path, content);
    String directory = String.valueOf(Path.of(path).toAbsolutePath().getParent());
    ConfigFile file = new ConfigFile(path, text -> text.replace("${config-dir}", directory));
    if (root instanceof Map<?, ?> map) {
      map.forEach((key, value) -> file.addTop(String.valueOf(key), value));
    } else if (root != null) {
      throw new UsageException(path + ": expected lines of the form \"flag-name: value\"");
    }
    return file.values;
  }

  /**
   * Reads a value that is a list of mappings.
   *
   * @param prefix what the keys leave out of the flags' names
   */
  static List<Map<String, Setting>> entries(Setting list, String prefix) {
    if (list.value().isEmpty()) {
      return List.of();
    }
    String form = "expected a list of mappings, such as [{name: value, ...}, ...]";
    if (!(load(list.written(), withPlainBlanks(list.value())) instanceof List<?> items)) {
      throw list.unusable(form);
    }
    List<Map<String, Setting>> entries = new ArrayList<>();
    for (Object item : items) {
      if (!(item instanceof Map<?, ?> mapping)) {
        throw list.unusable(form);
      }
      ConfigFile entry = new ConfigFile(entryName(list, entries.size()), UnaryOperator.identity());
      mapping.forEach(
          (key, value) ->
              entry.add(String.valueOf(key), prefix + name(String.valueOf(key)), value, prefix));
      entries.add(entry.values);
    }
    return entries;
  }

  static String entryName(Setting list, int index) {
    return list.written() + ", entry " + (index + 1);
  }

  private static Object load(String path, String content) {
    try {
      LoaderOptions options = new LoaderOptions();
      options.setCodePointLimit(BYTES_MAX);
      options.setMaxAliasesForCollections(10);
      options.setNestingDepthLimit(10);
      options.setAllowDuplicateKeys(false);
      DumperOptions unused = new DumperOptions();
      return new Yaml(
              new SafeConstructor(options),
              new Representer(unused),
              unused,
              options,
              new WordsAsWritten())
          .load(content);
    } catch (MarkedYAMLException broken) {
      throw new UsageException(
          path
              + ": invalid YAML at line "
              + (broken.getProblemMark() == null ? 1 : broken.getProblemMark().getLine() + 1)
              + ": "
              + broken.getProblem());
    } catch (YAMLException broken) {
      throw new UsageException(
          path + ": invalid YAML: " + broken.getMessage().lines().findFirst().orElse(""));
    }
  }

  /**
   * Leaves it to a flag's type what a word means: a name may be 007, and a version 3.10, which YAML
   * would take for the numbers 7 and 3.1.
   */
  private static final class WordsAsWritten extends Resolver {
    @Override
    protected void addImplicitResolvers() {
      addImplicitResolver(Tag.MERGE, MERGE, "<");
      addImplicitResolver(Tag.NULL, NULL, "~nN\0");
      addImplicitResolver(Tag.NULL, EMPTY, null);
    }
  }

  private void addTop(String written, Object value) {
    String key = name(written);
    if (PREFIXES.containsKey(key) && value instanceof Map<?, ?> section) {
      section.forEach((inner, text) -> addInner(written, String.valueOf(inner), text));
    } else {
      add(written, key, value, "");
    }
  }

  private void addInner(String writtenSection, String writtenKey, Object value) {
    String section = name(writtenSection);
    String prefix = PREFIXES.get(section);
    add(
        writtenSection + "." + writtenKey,
        flagOf(section, prefix, name(writtenKey)),
        value,
        prefix);
  }

  /** Keys are told apart without their case, as etcd does. */
  private static String name(String written) {
    return written.toLowerCase(Locale.ROOT);
  }

  /** Some keys differ from the end of their flag's name, and some people write the whole name. */
  private static String flagOf(String section, String prefix, String key) {
    return switch (key) {
      case "allowed-cn", "allowed-hostname" ->
          (section.equals(CLIENTS) ? "client-" : prefix) + "cert-" + key;
      case "crl-file" -> section.equals(CLIENTS) ? "client-" + key : prefix + key;
      default -> key.startsWith(prefix) ? key : prefix + key;
    };
  }

  /**
   * @param written the key as the file has it, with its section
   */
  private void add(String written, String flagName, Object value, String prefix) {
    if (value == null) {
      return;
    }
    Flag flag = Flags.find(flagName).orElseThrow(() -> unknown(written, flagName, prefix));
    String text = expansion.apply(textOf(written, flag, value));
    values.put(flagName, new Setting(path + ": " + written, text));
  }

  private UsageException unknown(String written, String flagName, String prefix) {
    Optional<String> near =
        FlagNames.nearest(flagName)
            .map(name -> name.startsWith(prefix) ? name.substring(prefix.length()) : name);
    return new UsageException(
        path
            + ": unknown key "
            + written
            + near.map(name -> "; did you mean " + name + "?").orElse(""));
  }

  private String textOf(String written, Flag flag, Object value) {
    if (flag.equals(Flags.OIDC_ISSUERS) && !(value instanceof String)) {
      // Literal scalars have no escapes, so any directory can replace ${config-dir} in them.
      DumperOptions literal = new DumperOptions();
      literal.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
      literal.setDefaultScalarStyle(DumperOptions.ScalarStyle.LITERAL);
      return new Yaml(literal).dump(value);
    }
    if (value instanceof Map<?, ?>) {
      throw new UsageException(path + ": " + written + " must be a scalar value, not a mapping");
    }
    if (value instanceof List<?> list) {
      if (flag.equals(TlsFlags.PEER_CERT_ALLOWED_CN)
          && list.stream().anyMatch(name -> String.valueOf(name).contains(","))) {
        throw new UsageException(
            path
                + ": "
                + written
                + ": a comma separates common names, so each part would be accepted; list them"
                + " separately, or use --peer-cert-allowed-hostname");
      }
      return list.stream()
          .filter(Objects::nonNull)
          .map(String::valueOf)
          .collect(Collectors.joining(","));
    }
    String text = String.valueOf(value);
    boolean nanos = flag.type() instanceof FlagType.Time && WHOLE_NUMBER.matcher(text).matches();
    return nanos ? text + "ns" : text;
  }

  private static byte[] contentOf(Setting named) {
    try {
      Path file = Path.of(named.value());
      if (Files.size(file) > BYTES_MAX) {
        throw named.unusable("the file exceeds the limit of 1 MiB; check the path");
      }
      return Files.readAllBytes(file);
    } catch (NoSuchFileException missing) {
      throw named.unusable("no such file; check the path");
    } catch (AccessDeniedException denied) {
      throw named.unusable(
          "permission denied; make the file readable for the user that runs the member");
    } catch (IOException | InvalidPathException unreadable) {
      throw named.unusable("cannot be read (" + unreadable.getMessage() + ")");
    }
  }
}
