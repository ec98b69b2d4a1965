package io.holdfast.formats.importing;

import io.holdfast.formats.exporting.TypeComments;
import io.holdfast.formats.importing.FileKeys.Kind;
import io.holdfast.formats.importing.ImportOptions.Format;
import io.holdfast.formats.importing.ImportOptions.Names;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.DialectSigns;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.parse.EnvParser;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.parse.YamlErrors;
import io.holdfast.formats.text.FileText;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Message;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Remedy.Option;
import io.holdfast.formats.text.Warnings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Detects the format of a file, and reads all of its keys. */
final class KeyFileReader {
  private static final Pattern ENV_FILE = Pattern.compile("(?i).*\\.env|\\.env[.-].*");

  private final ImportOptions options;
  private final String folder;
  private final Warnings warnings;

  private Optional<Dialect> known;
  private List<Section> sections = List.of();

  /**
   * Prepares to read one file.
   *
   * @param folder the key prefix to import the file under, with its trailing slash; empty for the
   *     root
   * @param known the dialect; empty to infer it from the file
   */
  KeyFileReader(ImportOptions options, String folder, Optional<Dialect> known, Warnings warnings) {
    this.known = options.hasNames(Names.KEYS) ? Optional.of(Dialect.SMALLRYE) : known;
    this.options = options;
    this.folder = folder;
    this.warnings = warnings;
  }

  /**
   * Reads the file.
   *
   * @throws IllegalArgumentException if it is invalid or ambiguous: an {@link InvalidFileException}
   *     where there is a position
   */
  FileKeys read(byte[] content) {
    Supplier<FileKeys> parser = () -> options.document() ? document(content) : keys(content);
    boolean properties =
        options.format().or(this::formatByName).equals(Optional.of(Format.PROPERTIES));
    return options.asWritten() ? parser.get() : CheckoutContent.parse(content, properties, parser);
  }

  /**
   * Returns whether the dialect was specified by the caller or inferred from the file's property
   * names, as opposed to being the default.
   */
  boolean isDialectKnown() {
    return known.isPresent();
  }

  /** Returns which framework's rules the file was read by: Spring Boot's or SmallRye Config's. */
  Dialect dialect() {
    return known.orElse(Dialect.SMALLRYE);
  }

  /**
   * Returns the parsed sections (YAML documents) of a configuration file; none for a file of plain
   * keys.
   */
  List<Section> sections() {
    return sections;
  }

  private void guess(Supplier<Optional<Dialect>> signs) {
    if (known.isEmpty()) {
      known = signs.get();
      if (dialect() == Dialect.SPRING) {
        warnings.add(
            "it has Spring Boot's properties, and is read by Spring's rules",
            Option.DIALECT.as("smallrye", "override that"));
      }
    }
  }

  /**
   * Returns one key for each property of the file. If keys cannot represent the file, as with the
   * Spring condition {@code prod & eu}, returns a single key that holds the whole file.
   */
  private FileKeys keysOrDocument(Syntax syntax, FileText text, Supplier<FileKeys> keys) {
    if (dialect() != Dialect.SPRING || !ApplicationFile.needsDocument(sections, dialect())) {
      FileKeys found = keys.get();
      if (found.kind() != Kind.KEYS && found.kind() != Kind.FLAT_EXPORT) {
        SpringChecks.check(syntax, text, sections, known, warnings);
      }
      return found;
    }
    SpringChecks.check(syntax, text, sections, known, warnings);
    sections.forEach(Section::requireNoPlatform);
    String name = options.fileName();
    // The file is stored whole under one key. Use the file's name as that key only if it contains
    // no profile. A key named application-dev.yaml would apply only under the profile dev, but the
    // profile must come from the key prefix, which the --profile option can set to another one.
    boolean fits =
        StoredDocument.of(name, Optional.empty())
            .filter(one -> one.syntax() == syntax && one.profile().isEmpty())
            .isPresent();
    return FileKeys.of(
        "one " + syntax.label() + " document, as no layers stand for its profile expressions",
        Kind.CONDITIONAL,
        Map.of(
            fits ? name : "application." + syntax, Octets.utf8(ApplicationFile.normalized(text))));
  }

  private FileKeys document(byte[] content) {
    String name = options.fileName();
    StoredDocument document =
        StoredDocument.of(name, Optional.empty())
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "a document needs a file whose name ends with .yaml, .yml, .json or"
                            + " .properties"));
    Octets value =
        options
            .encoding()
            .map(charset -> Octets.utf8(FileText.decode(content, charset).text()))
            .orElseGet(() -> Octets.of(content));
    String text = FileText.read(value.toByteArray(), document.syntax() == Syntax.PROPERTIES).text();
    document.checkNew(text);
    known = known.or(() -> DialectSigns.of(List.of(text)));
    sections =
        document
            .parse(text, warnings, dialect())
            .orElseThrow(() -> notAMapping(text, Position.START));
    // Pass the dialect (Spring or SmallRye) even if it is only assumed, to suppress the warning
    // that Spring would read the file differently. The file is stored whole, so each application
    // parses it by its own rules.
    SpringChecks.check(
        document.syntax(), document.text(value), sections, Optional.of(dialect()), warnings);
    Map<String, Octets> keys = text.isBlank() ? Map.of() : Map.of(name, value);
    return FileKeys.of("one " + document.syntax().label() + " document", Kind.TYPED_KEYS, keys);
  }

  private FileKeys keys(byte[] content) {
    Optional<Format> format = options.format().or(this::formatByName);
    boolean latin1 = format.equals(Optional.of(Format.PROPERTIES));
    FileText text =
        options
            .encoding()
            .map(charset -> FileText.decode(content, charset))
            .orElseGet(() -> FileText.read(content, latin1));
    FileKeys keys;
    if (latin1) {
      guess(() -> DialectSigns.of(List.of(text.text())));
      sections = dialect().sections(Syntax.PROPERTIES, text.text(), warnings);
      keys =
          keysOrDocument(
              Syntax.PROPERTIES,
              text,
              () -> PropertiesFile.read(text.text(), sections, dialect(), options, warnings));
    } else if (format.equals(Optional.of(Format.ENV))) {
      keys = EnvFile.read(text.text(), options, warnings);
    } else {
      keys = tree(text, syntax(format, text.text()));
    }
    String encoding = text.charset().equals(StandardCharsets.UTF_8) ? "" : " in " + text.charset();
    return new FileKeys(
        new Message(keys.description().text() + encoding, keys.description().remedies()),
        keys.kind(),
        keys.withTypes(TypeComments.read(text.text())).keys());
  }

  private Optional<Format> formatByName() {
    return Syntax.ofName(options.fileName())
        .map(syntax -> Format.valueOf(syntax.name()))
        .or(
            () ->
                Optional.of(Format.ENV)
                    .filter(env -> ENV_FILE.matcher(options.fileName()).matches()));
  }

  /** Chooses the syntax. Without a format, text that starts like JSON is JSON. */
  private static Syntax syntax(Optional<Format> format, String text) {
    if (format.equals(Optional.of(Format.YAML))) {
      return Syntax.YAML;
    }
    String start = text.stripLeading();
    return format.equals(Optional.of(Format.JSON)) || start.startsWith("{") || start.startsWith("[")
        ? Syntax.JSON
        : Syntax.YAML;
  }

  private FileKeys tree(FileText file, Syntax syntax) {
    String text = file.text();
    List<Tree> documents;
    try {
      documents = syntax.trees(text, options.hasNames(Names.KEYS), warnings);
    } catch (InvalidFileException invalid) {
      throw assignments(text).orElse(invalid);
    }
    if (options.hasNames(Names.KEYS) && options.format().filter(this::isSyntax).isPresent()) {
      return mappings(file, syntax, documents);
    }
    if (ExactFile.matches(documents)) {
      return ExactFile.read(documents.get(0));
    }
    if (options.names().isEmpty() && FlagFile.matches(documents)) {
      if (syntax == Syntax.JSON) {
        return FlagFile.read(text);
      }
      warnings.add(
          "warning: the file looks like feature flag definitions, but in YAML it gives only"
              + " ordinary properties; to define flags, convert it to JSON");
    }
    if (is(Format.CONSUL, false) || ConsulFile.matches(documents)) {
      return ConsulFile.read(documents, folder, options.stripPrefix(), warnings);
    }
    if (is(Format.CONFIGMAP, ConfigMapFile.matches(documents))) {
      guess(() -> ConfigMapFile.signs(documents, options.configMap()));
      return ConfigMapFile.read(documents, options, known, warnings);
    }
    return mappings(file, syntax, documents);
  }

  private boolean isSyntax(Format format) {
    return format == Format.YAML || format == Format.JSON;
  }

  private boolean is(Format format, boolean recognized) {
    return options.format().map(format::equals).orElse(recognized);
  }

  private FileKeys mappings(FileText file, Syntax syntax, List<Tree> parsed) {
    String text = file.text();
    guess(() -> DialectSigns.of(List.of(text)));
    List<Tree> documents = parsed;
    if (dialect() == Dialect.SPRING) {
      Warnings again = new Warnings();
      documents = dialect().trees(syntax, text, again);
      warnings.addNew(again);
    }
    List<Tree.Mapping> mappings = new ArrayList<>();
    for (Tree document : documents) {
      if (!(document instanceof Tree.Mapping mapping)) {
        throw notAMapping(text, document.position());
      }
      mappings.add(mapping);
    }
    TreeFile tree = new TreeFile(syntax, text.length(), dialect(), warnings);
    if (options.hasNames(Names.KEYS)) {
      return tree.asWritten(mappings);
    }
    sections = tree.sections(mappings, options.names());
    return keysOrDocument(syntax, file, () -> tree.read(mappings, sections, options.names()));
  }

  private static InvalidFileException notAMapping(String text, Position position) {
    return assignments(text)
        .or(() -> YamlErrors.unusualSpace(text, position.line()))
        .orElse(
            new InvalidFileException(
                position, "expected a mapping of names to values, such as greeting: hello"));
  }

  private static Optional<InvalidFileException> assignments(String text) {
    return EnvParser.firstAssignment(text)
        .map(
            position ->
                new InvalidFileException(
                    position,
                    "expected a YAML mapping, but found NAME=value",
                    Option.FORMAT.as("env", "read variables"),
                    Option.FORMAT.as("properties", "read properties")));
  }
}
