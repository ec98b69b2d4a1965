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
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
   * @param byFolder whether the profile comes from the file's folder and not from its name, as in
   *     {@code prod/orders.yml}. Spring ranks such a file among those without a profile
   */
  public record Source(String path, String profile, int rank, boolean spring, boolean byFolder) {
    public Source(String path, String profile, int rank, boolean spring) {
      this(path, profile, rank, spring, false);
    }

    /** Returns the profile in the file's name; empty if it has none. */
    public String namedProfile() {
      return byFolder ? "" : profile;
    }
  }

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
  private final List<ApplicationFile> imported = new ArrayList<>();

  /** The names of the properties with quoted values, with a prefix for a section's profile. */
  private final Set<String> quoted = new HashSet<>();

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
        FileText.read(content, Syntax.ofName(source.path()).orElseThrow() == Syntax.PROPERTIES),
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
    SpringChecks.check(
        syntax, file, sections.stream().map(FileImport::removeFrom).toList(), known, warnings);
    document = needsDocument(sections, dialect());
    if (document) {
      // The result is unused. The call throws if the file has too many profiles, and is made this
      // early so that the error can name the file.
      unitsByProfile(sections, dialect());
      sections.forEach(Section::requireNoPlatform);
    } else {
      place();
    }
  }

  private ApplicationFile(ApplicationFile importer, List<List<ApplicationFile>> imports) {
    source = importer.source;
    file = importer.file;
    syntax = importer.syntax;
    text = importer.text;
    known = importer.known;
    warnings.addNew(importer.warnings);
    sections = new ArrayList<>();
    for (int index = 0; index < imports.size(); index++) {
      Section own = importer.sections.get(index);
      sections.add(importer.marked(FileImport.removeFrom(own)));
      for (ApplicationFile other : imports.get(index)) {
        imported.addAll(other.withImported());
        other.sections.forEach(
            section -> sections.add(under(own.condition(), other.marked(section))));
      }
    }
    document = needsDocument(sections, dialect());
    if (!document) {
      place();
    } else if (!imported.isEmpty()) {
      throw new IllegalArgumentException(
          "files with profile expressions such as !test cannot be merged; replace the import with"
              + " the content of the imported file");
    }
  }

  /**
   * Returns this file with the properties of the files that it imports. As in Spring Boot, they win
   * over the section that imports them, and lose to later sections.
   *
   * @param imports for each section, the files that it imports, lowest precedence first
   * @throws IllegalArgumentException if the result cannot be stored as keys
   */
  public ApplicationFile importing(List<List<ApplicationFile>> imports) {
    return new ApplicationFile(this, imports);
  }

  /** Restricts an imported section to the profiles of the section that imports it. */
  private static Section under(Optional<Entry> condition, Section section) {
    if (condition.isEmpty()
        || section.condition().map(Entry::value).equals(condition.map(Entry::value))) {
      return section;
    }
    if (section.condition().isPresent()) {
      throw new InvalidFileException(
          condition.get().position(),
          "this section imports a file that has sections of other profiles; move those to the"
              + " files of their profiles");
    }
    Map<String, Entry> entries = new LinkedHashMap<>(section.entries());
    entries.put(Section.ON_PROFILE, condition.get().named(Section.ON_PROFILE));
    return new Section(entries);
  }

  /** Returns this file, and the files that it imports, directly or not. */
  public List<ApplicationFile> withImported() {
    return Stream.concat(Stream.of(this), imported.stream()).toList();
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
    properties.values().stream().filter(Entry::quoted).forEach(one -> quoted.add(one.name()));
    Map<String, Octets> paths =
        syntax == Syntax.PROPERTIES
            ? ApplicationProperties.flatKeys(properties)
            : ApplicationProperties.nestedKeys(properties, dialect());
    if (!source.profile().isEmpty() || paths.keySet().stream().noneMatch(ProfileNames::isMarked)) {
      keys.put(source.profile(), paths);
      return;
    }
    FileKeys file = FileKeys.of("", Kind.PROPERTIES, paths);
    new Placement(file, STEM + "/", new ImportOptions(""), dialect(), warnings)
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

  /**
   * Returns the position of an entry whose meaning depends on the dialect, if that is unknown. Such
   * an entry is in a map whose order matters to Spring, or is one that Spring reads differently in
   * a file that is named as for Config Server.
   */
  public Optional<Position> needForDialect() {
    if (known.isPresent()) {
      return Optional.empty();
    }
    for (Section section : document ? List.<Section>of() : sections) {
      if (!LocalProperties.orderedMaps(section).isEmpty()) {
        return section.entries().values().stream().map(Entry::position).findFirst();
      }
    }
    return source.spring()
        ? SpringChecks.firstDifference(syntax, text, sections, true)
        : Optional.empty();
  }

  private boolean hasOnlyText() {
    return dialect() == Dialect.SPRING
        && source.spring()
        && syntax == Syntax.PROPERTIES
        && imported.isEmpty();
  }

  /** Marks the values of a properties file as strings, before they are merged with YAML. */
  private Section marked(Section section) {
    if (!hasOnlyText()) {
      return section;
    }
    Map<String, Entry> entries = new LinkedHashMap<>(section.entries());
    entries.replaceAll((name, entry) -> new Entry(name, entry.value(), entry.position(), true));
    return new Section(entries);
  }

  /** Returns whether Config Server serves a value as a string, even if it looks like a number. */
  boolean isText(String profile, String name) {
    if (hasOnlyText()) {
      return true;
    }
    return (dialect() == Dialect.SPRING || source.spring())
        && quoted.contains(
            profile.equals(source.profile()) ? name : ProfileNames.under(profile, name));
  }

  /**
   * Returns the entries that the file has for one layer, in the order in which Spring lists them.
   */
  List<Entry> entriesOf(String profile) {
    List<Entry> entries = new ArrayList<>();
    for (Section section : sections) {
      if (section
          .condition()
          .map(dialect()::layersOf)
          .orElse(List.of(source.profile()))
          .contains(profile)) {
        entries.addAll(0, section.entries().values());
      }
    }
    return entries;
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
            sections,
            source.profile().equals(LocalProperties.TEST),
            known,
            false,
            name -> !document && LocalProperties.isSettingAsWritten(name))
        .stream()
        .map(note -> source.path() + ": " + note.worded(ofImport))
        .toList();
  }

  List<String> warnings() {
    return warnings.messages().stream().map(one -> one.worded(WORDING)).toList();
  }
}
