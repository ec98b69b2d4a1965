package io.holdfast.formats.importing;

import io.holdfast.formats.importing.FileKeys.Kind;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.parse.TreeProperties;
import io.holdfast.formats.text.FileText;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Warnings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One of an application's own files, parsed. {@link ApplicationFiles} merges them. */
public final class ApplicationFile {
  /**
   * What a file's name and place say about it.
   *
   * @param path for messages; its extension gives the syntax
   * @param profile empty for a file of the base layer
   * @param rank of two files for one layer, the higher one wins
   * @param spring whether only Spring has files of this name
   */
  public record Source(String path, String profile, int rank, boolean spring) {}

  private static final String STEM = "application";

  private final Source source;
  private final Syntax syntax;
  private final String text;
  private final List<Section> sections;
  private final Warnings warnings = new Warnings();
  private final boolean document;
  private final Map<String, Map<String, Octets>> keys = new TreeMap<>();

  /**
   * Parses the whole file.
   *
   * @throws IllegalArgumentException if it is invalid: an {@link InvalidFileException} where there
   *     is a position
   */
  public ApplicationFile(Source source, byte[] content) {
    this.source = source;
    syntax = Syntax.ofName(source.path()).orElseThrow();
    text = normalized(FileText.detect(content, syntax == Syntax.PROPERTIES));
    sections = syntax == Syntax.PROPERTIES ? syntax.sections(text, warnings) : treeSections();
    document = needsDocument(sections);
    if (document) {
      sections.forEach(section -> section.checkPlatform(warnings));
    } else {
      place();
    }
  }

  /** The same text for every encoding and line ending that a checkout may have. */
  public static String normalized(FileText file) {
    return file.text().replace("\r\n", "\n");
  }

  /** Whether a section has a Spring profile expression that no layer stands for. */
  public static boolean needsDocument(List<Section> sections) {
    // Every condition is parsed, so that a malformed one is found.
    return sections.stream()
        .flatMap(section -> section.condition().stream())
        .map(ProfileExpression::alternatives)
        .toList()
        .contains(List.<String>of());
  }

  private List<Section> treeSections() {
    List<Tree> trees = syntax.trees(text, false, warnings);
    boolean flat = true;
    for (Tree tree : trees) {
      if (!(tree instanceof Tree.Mapping mapping)) {
        throw new InvalidFileException(
            tree.position(), "expected a mapping of names to values, such as greeting: hello");
      }
      flat &= mapping.members().stream().noneMatch(one -> one.value() instanceof Tree.Mapping);
    }
    if (flat || source.spring()) {
      return TreeProperties.dotted(trees, text.length());
    }
    List<Section> nested = TreeProperties.of(trees, text.length());
    if (!Section.hasConditions(nested)) {
      trees.stream()
          .flatMap(tree -> ((Tree.Mapping) tree).members().stream())
          .filter(member -> member.name().contains("."))
          .forEach(
              member ->
                  warnings.add(
                      member.position(),
                      "a name with dots stays one segment, as in SmallRye Config; nest it"));
    }
    return nested;
  }

  private void place() {
    Map<String, Entry> properties = ApplicationProperties.merge(sections, warnings);
    Map<String, Octets> paths =
        syntax == Syntax.PROPERTIES
            ? ApplicationProperties.flatKeys(properties)
            : ApplicationProperties.nestedKeys(properties);
    if (!source.profile().isEmpty()
        || paths.keySet().stream().noneMatch(one -> one.startsWith("%"))) {
      keys.put(source.profile(), paths);
      return;
    }
    FileKeys file = FileKeys.of("", Kind.PROPERTIES, paths);
    new Placement(file, STEM + "/", new ImportOptions(""), warnings)
        .folders()
        .forEach(
            (folder, some) -> {
              int end = folder.length() - 1;
              Map<String, Octets> layer = new LinkedHashMap<>();
              some.forEach((path, held) -> layer.put(path.toString(), held.value()));
              keys.put(folder.substring(Math.min(STEM.length() + 1, end), end), layer);
            });
  }

  public Source source() {
    return source;
  }

  public Syntax syntax() {
    return syntax;
  }

  /** The {@link #normalized} text. */
  public String text() {
    return text;
  }

  public List<Section> sections() {
    return sections;
  }

  /** Whether only a stored document gives its properties. */
  public boolean isDocument() {
    return document;
  }

  boolean isSpring() {
    return source.spring() || Section.hasConditions(sections);
  }

  /** By profile, and then by their names within the layer; none for a document. */
  Map<String, Map<String, Octets>> keys() {
    return keys;
  }

  List<String> warnings() {
    return warnings.lines();
  }
}
