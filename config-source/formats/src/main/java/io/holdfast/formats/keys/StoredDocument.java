package io.holdfast.formats.keys;

import io.holdfast.formats.parse.JsonParser;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.text.FileText;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Warnings;
import io.holdfast.formats.text.WorkMeter;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A stored value that is a whole configuration file, whose entries become properties.
 *
 * @param prefix the text that is put before its entries' names. If the key has a file extension, it
 *     comes from the key's folder: {@code db/pool.yaml} gives {@code db.}. If only the content type
 *     identifies the format, it comes from the whole key
 * @param profile the profile in its name, as in {@code application-prod.yaml}
 */
public record StoredDocument(Syntax syntax, String prefix, Optional<String> profile) {
  private static final Pattern PROFILE_FILE =
      Pattern.compile("(?:application|microprofile-config)-(.+)\\.[^.]+");

  /**
   * Detects whether a key holds a document, by its file extension or its stored content type.
   *
   * @param path the key, relative to its layer's folder
   * @return empty for a plain value
   */
  public static Optional<StoredDocument> of(String path, Optional<String> contentType) {
    if (contentType.isEmpty() ? path.indexOf('.') < 0 : StoredValue.isVerbatim(contentType.get())) {
      return Optional.empty();
    }
    String file = path.substring(path.lastIndexOf('/') + 1);
    Optional<Syntax> byEnding = Syntax.ofName(file);
    if (byEnding.isPresent() && file.indexOf('.') > 0) {
      String folder = path.substring(0, path.length() - file.length());
      return Optional.of(new StoredDocument(byEnding.get(), prefix(folder), profileOf(file)));
    }
    return contentType
        .flatMap(Syntax::ofType)
        .map(syntax -> new StoredDocument(syntax, prefix(path), Optional.empty()));
  }

  private static String prefix(String path) {
    int end = path.length();
    while (end > 0 && path.charAt(end - 1) == '/') {
      end--;
    }
    return PropertyName.of(path.substring(0, end)).map(name -> name + ".").orElse("");
  }

  /** The profile that a file belongs to by its name. */
  public static Optional<String> profileOf(String file) {
    Matcher profile = PROFILE_FILE.matcher(file);
    return profile.matches() ? Optional.of(profile.group(1)) : Optional.empty();
  }

  /**
   * Decodes the value.
   *
   * @throws InvalidFileException if it is not text
   */
  public FileText text(Octets value) {
    return FileText.detect(value.toByteArray(), syntax == Syntax.PROPERTIES);
  }

  /**
   * Parses a stored file by SmallRye's rules.
   *
   * @return empty if the text is a single scalar, such as {@code true} under the key {@code
   *     quarkus.log.console.json}, which only looks like a file name
   * @throws InvalidFileException if it is invalid
   */
  public Optional<List<Section>> parse(String text, Warnings warnings) {
    return parse(text, warnings, Dialect.SMALLRYE);
  }

  /**
   * Parses a stored file by Spring's or SmallRye's rules. Returns empty if the text is a single
   * scalar, such as {@code true}, instead of a file.
   */
  public Optional<List<Section>> parse(String text, Warnings warnings, Dialect dialect) {
    Optional<List<Section>> parsed = WorkMeter.part(() -> sectionsOf(text, warnings, dialect));
    for (Section section : parsed.orElse(List.of())) {
      WorkMeter.hold(Tree.NODE_BYTES);
      section.entries().values().forEach(entry -> WorkMeter.hold(entry.heapBytes()));
    }
    return parsed;
  }

  /**
   * Checks a text that is about to be written. {@link #parse} also accepts a JSON document that is
   * valid only as YAML, because one may already be stored.
   *
   * @throws InvalidFileException if this is a JSON document, and the text is neither JSON nor a
   *     single scalar
   */
  public void checkNew(String text) {
    if (syntax != Syntax.JSON) {
      return;
    }
    try {
      WorkMeter.part(() -> JsonParser.parse(text, false, new Warnings()));
    } catch (InvalidFileException notJson) {
      if (parse(text, new Warnings()).isPresent()) {
        throw notJson;
      }
    }
  }

  private Optional<List<Section>> sectionsOf(String text, Warnings warnings, Dialect dialect) {
    List<Section> sections;
    if (syntax == Syntax.PROPERTIES) {
      sections = dialect.sections(syntax, text, warnings);
    } else {
      List<Tree> trees =
          syntax == Syntax.JSON
              ? JsonParser.parseStored(text, false, warnings)
              : dialect.trees(syntax, text, warnings);
      if (trees.size() == 1 && trees.get(0) instanceof Tree.Scalar) {
        return Optional.empty();
      }
      sections = dialect.sections(trees, text.length(), warnings);
    }
    for (Section section : sections) {
      section
          .platformCondition()
          .ifPresent(
              at ->
                  warnings.add(
                      at,
                      "on-cloud-platform is not evaluated; this section applies on every platform"));
      section.condition().ifPresent(ProfileExpression::alternatives);
    }
    return Optional.of(sections);
  }

  /**
   * Returns the full property name for an entry of this stored file, by putting {@link #prefix}
   * before the entry's name: {@code port} with the prefix {@code db.} gives {@code db.port}. The
   * result is empty for an entry without a name, and for an element of a top-level list if there is
   * no prefix.
   */
  public Optional<String> name(String entry) {
    // A profile prefix stays in front: the entry %dev.port with the prefix "db." gives
    // %dev.db.port.
    int start = ProfileNames.at(entry, 0).map(ProfileNames.Prefix::end).orElse(0);
    String front = entry.substring(0, start) + prefix;
    String name = entry.substring(start);
    if (!name.startsWith("[")) {
      return name.isEmpty() ? Optional.empty() : Optional.of(front + name);
    }
    // The file's top level is a list. The entry [0] with the prefix "hosts." gives hosts[0].
    return prefix.isEmpty()
        ? Optional.empty()
        : Optional.of(front.substring(0, front.length() - 1) + name);
  }
}
