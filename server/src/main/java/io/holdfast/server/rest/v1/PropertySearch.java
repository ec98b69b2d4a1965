package io.holdfast.server.rest.v1;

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
    // Drop list indexes such as [0] from the search words, because a document's text need not
    // contain them.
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
   * Whether a key or its value has all the search words, so that it is worth parsing if it is a
   * document.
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
    // A property's full name is a prefix that comes from the document's key, followed by the
    // entry's name, and a match may span both. A match within the prefix alone would list every
    // entry. To rule that out, keep only the prefix's last characters, one fewer than the search
    // text has.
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
