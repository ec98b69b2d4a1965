package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.configuration.check.application.SecretRule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The properties that one key sets under any profiles: its own value or, if it holds a document
 * such as a YAML file, the document's entries.
 */
final class KeyProperties {
  /** An entry of a document, with the line that it starts in, from 0. */
  record Entry(StoredClaim claim, int line) {}

  private final StoredClaim whole;
  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, List<String>> values = new HashMap<>();

  /** Parses a key. {@code layer} is the part of the key before the property's name. */
  KeyProperties(String key, String layer, StoredValue value) {
    StoredKey stored = null;
    // Try both parsers: SmallRye Config and Spring each accept documents that the other rejects.
    for (Dialect dialect : List.of(Dialect.SMALLRYE, Dialect.SPRING)) {
      if (entries.isEmpty()) {
        stored = new StoredKey(Octets.utf8(key), Octets.utf8(layer).length(), value, true, dialect);
        stored
            .entries()
            .forEach(one -> add(key, one.name(), one.value().toString(), one.position().line()));
      }
    }
    String name = stored.name().orElse(key.substring(layer.length()));
    whole =
        SecretRule.claim(
            key,
            ProfileNames.plain(name),
            value.plainText().orElse(value.value().toString()),
            false);
  }

  private void add(String key, String name, String value, int line) {
    String plain = ProfileNames.plain(name);
    entries.add(new Entry(SecretRule.claim(key, plain, value, true), line - 1));
    values.computeIfAbsent(plain, first -> new ArrayList<>(1)).add(value);
  }

  StoredClaim whole() {
    return whole;
  }

  /** Returns the entries of the key's document, or none unless it is a valid document. */
  List<Entry> entries() {
    return entries;
  }

  List<StoredClaim> claims() {
    return entries.isEmpty() ? List.of(whole) : entries.stream().map(Entry::claim).toList();
  }

  /** Returns the values of the document's entries with this name. */
  List<String> valuesOf(String name) {
    return values.getOrDefault(name, List.of());
  }
}
