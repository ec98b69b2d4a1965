package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Bytes;
import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.importing.ApplicationFiles;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Overlaps;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.rpc.KeyContent;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The keys of one layer, named relative to it. Each is classified as a plain key (one property), a
 * document (a whole YAML, JSON or properties file) or neither.
 */
final class StoredLayer {
  private final String profile;
  private final String prefix;
  private final Map<Octets, KeyContent> contents;
  private final Map<Octets, StoredValue> all = new HashMap<>();
  private final Map<Octets, String> names = new HashMap<>();
  private final Map<String, Octets> winners = new HashMap<>();
  private final SortedMap<Octets, StoredKey> documents = new TreeMap<>();
  private final SortedSet<Octets> others = new TreeSet<>();

  StoredLayer(String profile, String prefix, Map<Octets, KeyContent> contents) {
    this.profile = profile;
    this.prefix = prefix;
    this.contents = contents;
    Comparator<Octets> strongestFirst = Overlaps.strongestFirst(all);
    contents.forEach(
        (key, content) -> {
          if (content.value().length() == 0 && PropertyName.of(key.toString()).isEmpty()) {
            return;
          }
          StoredValue held = content.asStored();
          all.put(key, held);
          Optional<String> name = key.text().flatMap(PropertyName::of);
          if (name.isPresent() && valueOf(key, held).isPresent()) {
            names.put(key, name.get());
            winners.merge(
                name.get(),
                key,
                (one, other) -> strongestFirst.compare(one, other) < 0 ? one : other);
            return;
          }
          StoredKey stored = new StoredKey(key, 0, held, true);
          if (name.isPresent()
              && stored.document().isPresent()
              && stored.read().problem().isEmpty()) {
            documents.put(key, stored);
          } else {
            others.add(key);
          }
        });
  }

  /** What an application reads from a plain key; empty for a document or a binary value. */
  static Optional<String> valueOf(Octets key, StoredValue held) {
    if (StoredDocument.of(key.toString(), held.contentType()).isEmpty()) {
      return held.plainText();
    }
    // The key's name looks like a file name, but may be that of an ordinary property, such as
    // quarkus.log.console.json. To find out which it is, parse the key as an application would.
    return new StoredKey(key, 0, held, true)
        .read().claims().stream()
            .findFirst()
            .map(StoredClaim::property)
            .filter(property -> property.isListed())
            .map(property -> property.value());
  }

  /** Returns the layer's profile, which is empty for the base layer. */
  String profile() {
    return profile;
  }

  String prefix() {
    return prefix;
  }

  /** Every key as it was read, in order. */
  Map<Octets, KeyContent> contents() {
    return contents;
  }

  /** Returns whether the key exists and has a lease that a client keeps alive. */
  boolean isLeased(Octets key) {
    return contents.containsKey(key) && contents.get(key).hasLeaseHolder();
  }

  /** The change that gives a key this value, or deletes it. */
  Change change(Octets key, Optional<StoredValue> value) {
    return new Change(
        Bytes.utf8(prefix).concat(Bytes.of(key.toByteArray())),
        Optional.ofNullable(contents.get(key)),
        value.map(KeyContent::from));
  }

  /**
   * Returns all keys, except those that only mark a folder, which the web console writes for new
   * layers.
   */
  Map<Octets, StoredValue> all() {
    return all;
  }

  /**
   * Maps each key that holds a single value, rather than a document, to the name of its property.
   */
  Map<Octets, String> names() {
    return names;
  }

  /**
   * Returns the key that sets a property, ignoring documents. If several do, returns the one that
   * wins.
   */
  Optional<Octets> keyOf(String name) {
    return Optional.ofNullable(winners.get(name));
  }

  SortedMap<Octets, StoredKey> documents() {
    return documents;
  }

  /**
   * Returns the first stored document that has to remain a whole file, such as {@code
   * application.yaml}, because it has profile conditions that single keys cannot express.
   */
  Optional<StoredKey> conditionalDocument() {
    return topDocuments().filter(this::isConditional).findFirst();
  }

  /** Returns the first stored document that has a map whose order matters. */
  Optional<StoredKey> orderedDocument() {
    return topDocuments()
        .filter(
            key ->
                key.validSections().stream()
                    .anyMatch(one -> !ApplicationFiles.orderedMaps(one).isEmpty()))
        .findFirst();
  }

  /** Returns the document that {@code pull} writes unchanged, and not as its properties. */
  Optional<StoredKey> wholeDocument() {
    return conditionalDocument().or(this::orderedDocument);
  }

  private Stream<StoredKey> topDocuments() {
    return documents.values().stream()
        .filter(
            key ->
                key.document()
                    .filter(one -> one.prefix().isEmpty() && one.profile().isEmpty())
                    .isPresent());
  }

  /**
   * Returns whether a YAML or other document has profile conditions that single keys cannot
   * express. It is parsed by the rules of both SmallRye Config and Spring, because only Spring
   * accepts spellings such as {@code onProfile}.
   */
  private boolean isConditional(StoredKey document) {
    StoredKey ofSpring =
        new StoredKey(document.key(), 0, all.get(document.key()), true, Dialect.SPRING);
    return ApplicationFile.needsDocument(document.sections(), Dialect.SMALLRYE)
        || ApplicationFile.needsDocument(ofSpring.validSections(), Dialect.SPRING);
  }

  /**
   * Returns the text of a stored document, normalized so that it can be compared with {@link
   * ApplicationFile#text}.
   */
  String textOf(StoredKey document) {
    return ApplicationFile.normalized(
        document.document().orElseThrow().text(all.get(document.key()).value()));
  }

  /** The keys that give no property, such as binary values and invalid documents. */
  SortedSet<Octets> others() {
    return others;
  }
}
