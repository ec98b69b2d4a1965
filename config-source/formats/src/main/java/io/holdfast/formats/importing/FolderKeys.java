package io.holdfast.formats.importing;

import io.holdfast.formats.importing.FileKeys.Kind;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.Literals;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Overlaps;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Remedy.Option;
import io.holdfast.formats.text.Warnings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Computes the keys that an import writes under one key prefix (a folder), such as {@code
 * config/shop/}. Key names are relative to that prefix.
 */
final class FolderKeys {
  /**
   * Matches a colon, equals sign or line break, which suggests that a value is the content of a
   * configuration file. For example, the key {@code log.json} looks like a file name, but its value
   * {@code true} has none of these, so it is an ordinary value.
   */
  private static final Pattern STRUCTURE = Pattern.compile("[:=\\n]");

  /**
   * A placeholder mod revision, higher than any real one, for a key that the import creates or
   * changes. It makes the key count as newer than all stored keys. It is not used if the imported
   * file records the order in which its keys were written.
   */
  static final long NEWEST = Long.MAX_VALUE / 4;

  private final FileKeys file;
  private final SortedMap<Octets, StoredValue> present;
  private final Warnings warnings;
  private final boolean ordered;
  private final Dialect dialect;
  private final SortedMap<Octets, StoredValue> keys = new TreeMap<>();
  private final Set<Octets> listRemainders;

  /**
   * Computes the keys that exist under a key prefix after an import. {@code wanted} are the
   * imported keys, and {@code present} the stored ones. {@code replace} says that the import
   * deletes the stored keys that the file lacks.
   */
  FolderKeys(
      FileKeys file,
      SortedMap<Octets, StoredValue> wanted,
      SortedMap<Octets, StoredValue> present,
      boolean replace,
      Dialect dialect,
      Warnings warnings) {
    this.file = file;
    this.dialect = dialect;
    this.present = present;
    this.warnings = warnings;
    ordered = file.isOrdered();
    wanted.forEach((key, value) -> keys.put(key, typed(key, value)));
    listRemainders =
        file.hasWholeLists() ? KeyUpdate.listRemainders(present, keys, dialect) : Set.of();
    if (file.kind() == Kind.PROPERTIES && !replace) {
      wanted.forEach(this::updateUnquotedKey);
    }
  }

  /**
   * Renames each imported key to the stored key that currently sets the same property, if there is
   * one. For example, {@code a.b} becomes {@code a/b}.
   */
  static SortedMap<Octets, StoredValue> inStoredSpellings(
      SortedMap<Octets, StoredValue> wanted, SortedMap<Octets, StoredValue> present) {
    Map<String, Octets> spellings = new HashMap<>();
    present.keySet().stream()
        .sorted(Overlaps.strongestFirst(present))
        .forEach(key -> name(key).ifPresent(name -> spellings.putIfAbsent(name, key)));
    SortedMap<Octets, StoredValue> spelled = new TreeMap<>();
    wanted.forEach((key, value) -> spelled.put(name(key).map(spellings::get).orElse(key), value));
    return spelled;
  }

  static SortedMap<Octets, StoredValue> asLiterals(SortedMap<Octets, StoredValue> keys) {
    SortedMap<Octets, StoredValue> literals = new TreeMap<>(keys);
    literals.replaceAll(
        (key, value) -> StoredValue.of(value.value(), Optional.of(StoredValue.LITERAL)));
    return literals;
  }

  /**
   * Returns the keys to write, with their values and content types. The mod revisions in the values
   * may be placeholders: they only express which key must end up newer than which.
   */
  SortedMap<Octets, StoredValue> keys() {
    return keys;
  }

  /**
   * Returns the stored list elements that the import must delete, such as {@code hosts[2]} if the
   * imported file has only two hosts.
   */
  Set<Octets> listRemainders() {
    return listRemainders;
  }

  /**
   * Returns the keys under the import's prefix that are in the store but not in the imported file.
   * Leftover elements of the lists that the file replaces are not included.
   */
  Stream<Octets> others() {
    return present.keySet().stream()
        .filter(key -> !keys.containsKey(key) && !listRemainders.contains(key));
  }

  /**
   * Returns an imported value with the content type and mod revision that it should have after the
   * import. If the key already has this value and type, it keeps its revision, unless the file
   * records the order of its keys. Exporting keys and importing them again thus changes nothing.
   */
  private StoredValue typed(Octets key, StoredValue value) {
    Optional<StoredValue> before = Optional.ofNullable(present.get(key));
    if (file.isConfiguration() && before.filter(held -> isEscaped(held, value)).isPresent()) {
      return before.get();
    }
    StoredValue after =
        file.kind() == Kind.TYPED_KEYS
                || file.kind() == Kind.CONDITIONAL
                || value.contentType().isPresent()
            ? value
            : StoredValue.of(value.value(), contentType(key.toString(), value.value(), before));
    return ordered ? after : before.filter(after::sameAs).orElse(after.at(NEWEST));
  }

  /** Returns whether a file has a stored literal value in the form that an export gives it. */
  private boolean isEscaped(StoredValue stored, StoredValue inFile) {
    return stored.isLiteral()
        && !inFile.isVerbatim()
        && stored
            .value()
            .text()
            .map(text -> Literals.escape(text, dialect))
            .filter(escaped -> escaped.equals(inFile.value().toString()))
            .isPresent();
  }

  /**
   * Returns the content type for an imported key. The stored type is kept, unless an application
   * would then read a value other than the one in the file.
   */
  private Optional<String> contentType(String path, Octets value, Optional<StoredValue> before) {
    Optional<String> kept = before.flatMap(StoredValue::contentType);
    Optional<String> text = value.text();
    boolean wasText = before.flatMap(one -> one.value().text()).isPresent();
    if (text.isEmpty()) {
      return wasText ? Optional.empty() : kept;
    }
    kept = wasText ? kept : Optional.empty();
    boolean unchanged = before.map(StoredValue::value).equals(Optional.of(value));
    // The content type LITERAL stops applications from expanding a value. Keep it only for an
    // unchanged value, because a new value may use ${...} references and escapes.
    kept = kept.filter(type -> unchanged || !type.equals(StoredValue.LITERAL));
    if (kept.equals(Optional.of(StoredValue.LITERAL))) {
      return kept;
    }
    boolean mayMark =
        (file.kind() == Kind.PROPERTIES || (file.kind() == Kind.FLAT && !unchanged))
            && kept.filter(type -> !type.startsWith("text/plain")).isEmpty();
    if (!mayMark || StoredKey.keepsValue(path, text.get())) {
      return kept;
    }
    if (file.kind() == Kind.FLAT
        && StoredDocument.of(path, kept).isPresent()
        && STRUCTURE.matcher(text.get()).find()) {
      warnings.add(
          "applications read " + path + " as a document because of its name",
          Option.NAMES.as("properties", "keep it one value"));
      return kept;
    }
    return Optional.of(StoredValue.VERBATIM);
  }

  /**
   * If an imported key has quotes, such as {@code "a.b"}, and the store has the unquoted key {@code
   * a.b}, gives that key the new value too and adds a warning. Earlier releases dropped the quotes
   * on import, so applications may still read the unquoted key.
   */
  private void updateUnquotedKey(Octets key, StoredValue value) {
    Octets unquoted = Octets.utf8(key.toString().replace("\"", "").replace("\\/", "/"));
    if (present.containsKey(unquoted)
        && !keys.containsKey(unquoted)
        && !listRemainders.contains(unquoted)) {
      keys.put(unquoted, typed(unquoted, value));
      warnings.add(
          "the folder also has keys of this file without their quotes or \\/; they get the same"
              + " values",
          Option.REPLACE.to("delete them"));
    }
  }

  /**
   * For a file that is stored whole under one key, warns if other keys under the same prefix set
   * the same properties, because those keys override the file's entries.
   */
  void checkDocument() {
    Set<String> entries = new HashSet<>();
    keys.forEach(
        (key, value) ->
            new StoredKey(key, 0, value, true, dialect)
                .sections()
                .forEach(
                    section ->
                        section
                            .entries()
                            .keySet()
                            .forEach(name -> entries.add(dialect.unit(name)))));
    List<Octets> stronger =
        others()
            .filter(key -> name(key).filter(name -> dialect.isIn(entries, name)).isPresent())
            .toList();
    if (!stronger.isEmpty()) {
      warnings.add(
          "plain keys win over "
              + stronger.size()
              + " of its entries, such as "
              + stronger.get(0)
              + "; delete them",
          Option.REPLACE.to("delete all other keys"));
    }
  }

  private static Optional<String> name(Octets key) {
    return key.text().flatMap(PropertyName::of);
  }
}
