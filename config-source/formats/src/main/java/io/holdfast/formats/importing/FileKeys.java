package io.holdfast.formats.importing;

import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.Message;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Remedy;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys that importing a file produces.
 *
 * @param description the format that the file was recognized as
 * @param keys the keys, relative to the key prefix that they are imported under; those of a profile
 *     start with {@code %profile}. Their revisions are 0, unless the file records the order in
 *     which they were written
 */
public record FileKeys(Message description, Kind kind, SortedMap<Octets, StoredValue> keys) {
  /**
   * The kind of file. It decides whether an import treats the entries as plain keys or as an
   * application's properties, with profiles and lists.
   */
  public enum Kind {
    /** Plain keys and values. A key that already exists in the store keeps its content type. */
    KEYS,
    /**
     * A file that determines each key's content type as well as its value, such as a lossless
     * export. The import overwrites the content types of existing keys.
     */
    TYPED_KEYS,
    /**
     * An export with one entry for each key, such as {@code mail/host}. A list in the file replaces
     * the whole stored list.
     */
    FLAT_EXPORT,
    /**
     * A file without nesting, which may be an export of keys or an application's configuration
     * file.
     */
    FLAT,
    /** An application's configuration file, such as {@code application.yaml}. */
    PROPERTIES,
    /**
     * A configuration file that is stored whole under one key, because it has a profile condition,
     * such as {@code prod & eu}, that no profile's key prefix can represent.
     */
    CONDITIONAL
  }

  static FileKeys of(
      String description, Kind kind, Map<String, Octets> values, Remedy... otherReadings) {
    SortedMap<Octets, StoredValue> keys = new TreeMap<>();
    values.forEach(
        (key, value) -> keys.put(Octets.utf8(key), StoredValue.of(value, Optional.empty())));
    return new FileKeys(new Message(description, otherReadings), kind, keys);
  }

  /** Returns whether this is an application's configuration file, and not an export of keys. */
  boolean isConfiguration() {
    return kind == Kind.FLAT || kind == Kind.PROPERTIES || kind == Kind.CONDITIONAL;
  }

  /** Returns a copy without the keys of the properties that the store cannot change. */
  FileKeys changeable() {
    SortedMap<Octets, StoredValue> kept = new TreeMap<>(keys);
    kept.keySet()
        .removeIf(
            key ->
                key.text()
                    .flatMap(PropertyName::of)
                    .filter(LocalProperties::cannotChange)
                    .isPresent());
    return new FileKeys(description, kind, kept);
  }

  /** Returns a copy in which these keys have these content types. */
  FileKeys withTypes(Map<String, String> types) {
    SortedMap<Octets, StoredValue> typed = new TreeMap<>(keys);
    types.forEach(
        (name, type) ->
            typed.computeIfPresent(
                Octets.utf8(name), (key, held) -> StoredValue.of(held.value(), Optional.of(type))));
    return new FileKeys(description, kind, typed);
  }

  boolean isOrdered() {
    return keys.values().stream().anyMatch(value -> value.modRevision() > 0);
  }

  boolean hasWholeLists() {
    return kind != Kind.KEYS && kind != Kind.TYPED_KEYS && kind != Kind.CONDITIONAL;
  }

  /**
   * Returns the keys as one section of properties, for a file format that is not parsed into
   * sections.
   */
  Section asSection() {
    Map<String, Entry> entries = new LinkedHashMap<>();
    keys.forEach(
        (key, held) ->
            key.text()
                .flatMap(PropertyName::of)
                .ifPresent(
                    name -> entries.put(name, new Entry(name, held.value(), Position.START))));
    return new Section(entries);
  }
}
