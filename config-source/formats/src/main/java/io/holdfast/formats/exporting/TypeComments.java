package io.holdfast.formats.exporting;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.Literals;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Warnings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The comments at the start of a flat export that mark literal and verbatim values, and documents.
 * Other readers of the file ignore them, and an import restores the marks.
 */
public final class TypeComments {
  private static final String START = "# content type of ";

  private TypeComments() {}

  /** Returns whether applications would read another text without the value's content type. */
  static boolean isNeeded(String path, String text, StoredValue stored) {
    return (stored.isLiteral() && Literals.isExpanded(text))
        || (stored.isVerbatim() && !StoredKey.keepsValue(path, text))
        || isDocumentByType(path, stored);
  }

  /** Returns whether only its content type makes a value a document. */
  static boolean isDocumentByType(String path, StoredValue stored) {
    return StoredDocument.of(path, stored.contentType()).isPresent()
        && StoredDocument.of(path, Optional.empty()).isEmpty();
  }

  /** Returns a line for each key and its content type, escaped as in a properties file. */
  static String write(Map<String, String> types) {
    return Writers.properties(types)
        .lines()
        .map(line -> START + line + "\n")
        .collect(Collectors.joining());
  }

  public static boolean isOne(String line) {
    return line.startsWith(START);
  }

  /** Returns the content types that a file's comments name, by key. */
  public static Map<String, String> read(String text) {
    String lines =
        text.lines()
            .takeWhile(line -> line.startsWith("#"))
            .filter(TypeComments::isOne)
            .map(line -> line.substring(START.length()))
            .collect(Collectors.joining("\n"));
    Map<String, String> types = new HashMap<>();
    Dialect.SMALLRYE
        .sections(Syntax.PROPERTIES, lines, new Warnings())
        .forEach(
            section ->
                section.entries().forEach((name, one) -> types.put(name, one.value().toString())));
    types.values().removeIf(type -> !StoredValue.isVerbatim(type) && Syntax.ofType(type).isEmpty());
    return types;
  }
}
