package io.holdfast.server.configuration.api.property;

import com.google.protobuf.ByteString;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Warnings;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Searches keys and the entries of YAML, JSON or properties documents for property names that
 * contain a text. Case and quotes are ignored, and dots, slashes, hyphens and underscores are
 * equivalent.
 */
final class PropertySearch {
  private static final int ENTRIES_MAX = 20;

  private final String wanted;
  private final List<String> words;

  PropertySearch(String text) {
    wanted = relaxed(text);
    // Split the search text into words, for a quick test of whether a document is worth parsing.
    // Drop list indexes such as [0], because a YAML or JSON list does not spell them out.
    words = Stream.of(wanted.replaceAll("\\[\\d*]?|\\d*]", ".").split("\\.", -1)).toList();
  }

  private static String relaxed(String name) {
    return name.toLowerCase(Locale.ROOT)
        .replace("\"", "")
        .replace('/', '.')
        .replace('-', '.')
        .replace('_', '.');
  }

  boolean isIn(ByteString key) {
    return !wanted.isEmpty() && key.isValidUtf8() && relaxed(key.toStringUtf8()).contains(wanted);
  }

  /**
   * Whether every word of the search text occurs in the key or in its value. Only then can a stored
   * document have a matching property, and is worth parsing.
   */
  boolean mayBeIn(KeyValue pair) {
    if (wanted.isEmpty() || !pair.getKey().isValidUtf8()) {
      return false;
    }
    String text = pair.getKey().concat(pair.getValue()).toStringUtf8().toLowerCase(Locale.ROOT);
    return words.stream().allMatch(text::contains);
  }

  /**
   * Returns the first matching entries of a document, or none for a plain value or an invalid
   * document. Slow, as it parses the value.
   */
  List<SearchResource.FoundProperty> entries(KeyValue pair, Optional<String> contentType) {
    String key = pair.getKey().toStringUtf8();
    Optional<StoredDocument> document = StoredDocument.of(key, contentType);
    if (document.isEmpty()) {
      return List.of();
    }
    // The full name of a property in a document is a prefix, derived from the document's key, plus
    // the entry's name. A match may span both. But a match inside the prefix alone must not count,
    // or every entry would be listed. So keep only the end of the prefix, one character shorter
    // than the search text.
    String prefix = relaxed(document.get().prefix());
    String start = prefix.substring(Math.max(0, prefix.length() - wanted.length() + 1));
    try {
      String text = document.get().text(Octets.of(pair.getValue().toByteArray())).text();
      return document.get().parse(text, new Warnings()).orElse(List.of()).stream()
          .flatMap(section -> section.entries().values().stream())
          .filter(entry -> (start + relaxed(entry.name())).contains(wanted))
          .limit(ENTRIES_MAX)
          .map(
              entry -> new SearchResource.FoundProperty(key, entry.name(), entry.position().line()))
          .toList();
    } catch (InvalidFileException givesNoProperties) {
      return List.of();
    }
  }
}
