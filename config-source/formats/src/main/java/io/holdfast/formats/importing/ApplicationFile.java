package io.holdfast.formats.importing;

import io.holdfast.formats.importing.FileKeys.Kind;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.DialectSigns;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.parse.TreeProperties;
import io.holdfast.formats.text.FileText;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Remedy;
import io.holdfast.formats.text.UnusableFileException;
import io.holdfast.formats.text.Warnings;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A parsed configuration file of an application, such as {@code application-prod.yaml}. {@link
 * ApplicationFiles} merges several.
 */
public final class ApplicationFile {
  /**
   * What the name and location of an application's configuration file say about the file.
   *
   * @param path the file's path, for messages; its extension gives the syntax
   * @param profile the profile that the file belongs to, such as {@code prod} for {@code
   *     application-prod.yaml}; empty if it applies to all profiles
   * @param rank the precedence among the files of one profile; the higher one wins
   * @param spring whether only Spring Boot uses files of this name
   */
  public record Source(String path, String profile, int rank, boolean spring) {}

  /**
   * Words the fix that an error message suggests as a command-line option, such as {@code
   * --dialect}. Commands that read a whole directory of configuration files have only three such
   * options, so any other suggestion gets no option.
   */
  public static final Remedy.Wording WORDING =
      remedy ->
          switch (remedy.option()) {
            case DIALECT, LITERAL -> Remedy.FLAGS.of(remedy);
            case AS_WRITTEN -> Optional.of(remedy.option().flag() + " GLOB");
            default -> Optional.empty();
          };

  private static final String STEM = "application";

  private final Source source;
  private final Syntax syntax;
  private final FileText file;
  private final Optional<Dialect> known;
  private final String text;
  private final List<Section> sections;
  private final Warnings warnings = new Warnings();
  private final boolean document;
  private final Map<String, Map<String, Octets>> keys = new TreeMap<>();

  /**
   * Parses the whole file.
   *
   * @param given whether to read it as Spring Boot or as SmallRye Config does; empty to infer that
   *     from the file
   * @throws IllegalArgumentException if it is invalid: an {@link InvalidFileException} where there
   *     is a position
   */
  public ApplicationFile(Source source, byte[] content, Optional<Dialect> given) {
    this(
        source,
        FileText.detect(content, Syntax.ofName(source.path()).orElseThrow() == Syntax.PROPERTIES),
        text -> given.or(() -> DialectSigns.of(List.of(text))));
  }

  private ApplicationFile(
      Source source, FileText file, Function<String, Optional<Dialect>> dialectOfText) {
    this.source = source;
    this.file = file;
    syntax = Syntax.ofName(source.path()).orElseThrow();
    text = normalized(file);
    known = dialectOfText.apply(text);
    sections =
        syntax == Syntax.PROPERTIES ? dialect().sections(syntax, text, warnings) : treeSections();
    SpringChecks.check(syntax, file, sections, known, warnings);
    document = needsDocument(sections, dialect());
    if (document) {
      // The result is unused. The call throws if the file has too many profiles, and is made this
      // early so that the error can name the file.
      unitsByProfile(sections, dialect());
      sections.forEach(section -> section.checkPlatform(warnings));
    } else {
      place();
    }
  }

  /**
   * Returns the files of one application, all parsed by the rules of one framework (dialect): the
   * given one, or else the one inferred from all files together.
   *
   * @throws IllegalArgumentException if a file is invalid in that dialect
   */
  public static List<ApplicationFile> inOneDialect(
      List<ApplicationFile> files, Optional<Dialect> given) {
    if (files.stream().allMatch(one -> one.known.equals(given.or(() -> files.get(0).known)))) {
      return files;
    }
    Optional<Dialect> common =
        given.or(() -> DialectSigns.of(files.stream().map(ApplicationFile::text).toList()));
    return files.stream().map(one -> one.in(common)).toList();
  }

  private ApplicationFile in(Optional<Dialect> other) {
    try {
      return known.equals(other) ? this : new ApplicationFile(source, file, any -> other);
    } catch (InvalidFileException invalid) {
      throw new IllegalArgumentException(source.path() + ", " + invalid.getMessage(), invalid);
    }
  }

  /**
   * Returns the names of the properties that a file's sections set, with a whole list counting as
   * one name. They are grouped by profile; the empty string stands for sections without a profile.
   */
  public static Map<String, Set<String>> unitsByProfile(List<Section> sections, Dialect dialect) {
    Map<String, Set<String>> units = new TreeMap<>();
    for (Section section : sections) {
      List<String> own = section.entries().keySet().stream().map(dialect::unit).toList();
      for (String profile : section.condition().map(dialect::layersOf).orElse(List.of(""))) {
        units.computeIfAbsent(profile, any -> new HashSet<>()).addAll(own);
        if (units.size() > ApplicationProperties.PROFILES_MAX + 1) {
          throw new UnusableFileException(
              "more than " + ApplicationProperties.PROFILES_MAX + " profiles",
              ApplicationProperties.WHOLE);
        }
      }
    }
    return units;
  }

  /** Returns a file's text, independent of the encoding and line endings of the checkout. */
  public static String normalized(FileText file) {
    return file.text().replace("\r\n", "\n");
  }

  /**
   * Returns whether a file must be stored whole, because a section has a Spring profile expression,
   * such as {@code !prod}, that no profile's key prefix can represent.
   */
  public static boolean needsDocument(List<Section> sections, Dialect dialect) {
    // Collect into a list instead of stopping at the first match, so that every profile condition
    // is parsed and a malformed one is reported.
    return sections.stream()
        .flatMap(section -> section.condition().stream())
        .map(dialect::layersOf)
        .toList()
        .contains(List.<String>of());
  }

  private List<Section> treeSections() {
    List<Tree> trees = dialect().trees(syntax, text, warnings);
    boolean flat = true;
    for (Tree tree : trees) {
      if (!(tree instanceof Tree.Mapping mapping)) {
        throw new InvalidFileException(
            tree.position(), "expected a mapping of names to values, such as greeting: hello");
      }
      flat &= mapping.members().stream().noneMatch(one -> one.value() instanceof Tree.Mapping);
    }
    if (dialect() == Dialect.SPRING) {
      return dialect().sections(trees, text.length(), warnings);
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
    Map<String, Entry> properties = ApplicationProperties.merge(sections, dialect(), warnings);
    Map<String, Octets> paths =
        syntax == Syntax.PROPERTIES
            ? ApplicationProperties.flatKeys(properties)
            : ApplicationProperties.nestedKeys(properties, dialect());
    if (!source.profile().isEmpty() || paths.keySet().stream().noneMatch(ProfileNames::isMarked)) {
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

  /**
   * Returns the framework by whose rules the file is read; SmallRye Config if that is not known.
   */
  public Dialect dialect() {
    return known.orElse(Dialect.SMALLRYE);
  }

  /**
   * Returns whether the file's framework is known, from the caller or from the property names,
   * rather than assumed.
   */
  public boolean isDialectKnown() {
    return known.isPresent();
  }

  /**
   * Returns the names of the properties that the file sets under any profile, with a whole list
   * counting as one name.
   */
  public Set<String> units() {
    return sections.stream()
        .flatMap(section -> section.entries().keySet().stream())
        .filter(name -> !Section.isActivation(name))
        .map(dialect()::unit)
        .collect(Collectors.toSet());
  }

  /** Returns the position of the file's first {@code {cipher}} value. */
  public Optional<Position> firstCipher() {
    return SpringChecks.ciphers(sections).map(Entry::position).findFirst();
  }

  public Syntax syntax() {
    return syntax;
  }

  /** Returns the file's text, with CRLF line endings replaced by LF. */
  public String text() {
    return text;
  }

  public List<Section> sections() {
    return sections;
  }

  /**
   * Returns whether the file must be stored whole under one key, because it has a profile
   * expression that separate keys cannot represent.
   */
  public boolean isDocument() {
    return document;
  }

  boolean isSpring() {
    return dialect() == Dialect.SPRING || source.spring() || Section.hasConditions(sections);
  }

  /**
   * Returns the keys to store for the file, by profile and then by name. Names are relative to the
   * profile's key prefix, such as {@code config/shop,prod/}. Empty if the whole file is stored
   * under one key.
   */
  Map<String, Map<String, Octets>> keys() {
    return keys;
  }

  /**
   * Returns notes about properties that must stay in a local file because they would not work from
   * the store. Each note starts with the file's path.
   */
  public List<String> localNotes() {
    Remedy.Wording ofImport =
        remedy -> Remedy.FLAGS.of(remedy).map(flag -> "holdfast import " + flag);
    return LocalProperties.notes(
            sections, source.profile().equals(LocalProperties.TEST), known, !document)
        .stream()
        .map(note -> source.path() + ": " + note.worded(ofImport))
        .toList();
  }

  List<String> warnings() {
    return warnings.messages().stream().map(one -> one.worded(WORDING)).toList();
  }
}
