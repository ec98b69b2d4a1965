package io.holdfast.server.configuration.change.approval;

import com.google.common.collect.Sets;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Warnings;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.configuration.change.approval.ProtectedProperties.Place;
import io.holdfast.server.configuration.change.approval.ProtectedProperties.Setting;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the approval rules that apply to some changes. A document that the caller may not read is
 * assumed to set protected properties, so that the result reveals nothing about its content. Not
 * thread-safe.
 */
public final class Coverage {

  private record Layer(ProtectedProperties properties, String prefix) {}

  private final ApprovalRules rules;
  private final RolloutReader reader;
  private final Predicate<Key> readable;
  private final Set<ApprovalRule> found = new LinkedHashSet<>();

  /** The properties of shared layers that changes reach which no stored rule covers. */
  private final Set<ProtectedProperties> reached = new LinkedHashSet<>();

  private final Map<Layer, List<KeyValue>> newestDocuments = new HashMap<>();
  private final Map<Map.Entry<String, Dialect>, Set<String>> namesByLayer = new HashMap<>();
  private boolean countsOverrides = true;
  private Function<String, List<Change>> temporary = layer -> List.of();

  /**
   * Creates an empty search for the approval rules that cover some key changes. The changes are
   * added afterwards, for example with {@link #addAll}.
   *
   * @param reader reads the application's other keys
   * @param readable tests whether the caller may read a key
   */
  public Coverage(ApprovalRules rules, RolloutReader reader, Predicate<Key> readable) {
    this.rules = rules;
    this.reader = reader;
    this.readable = readable;
  }

  /**
   * Sets the function that returns a layer's temporary changes, which are undone at a deadline.
   *
   * <p>A change in the base layer normally needs no approval if the profile under the approval rule
   * overrides the property. If that override is only temporary, the base value takes effect later,
   * so the change does need approval.
   */
  Coverage despite(Function<String, List<Change>> temporaryByLayer) {
    temporary = temporaryByLayer;
    return this;
  }

  /** Returns the stored rules that were found, and then an implied one for each shared layer. */
  public List<ApprovalRule> rules() {
    Map<String, Set<ApprovalRule>> byLayer = new LinkedHashMap<>();
    for (ProtectedProperties one : reached) {
      Set<ApprovalRule> stored =
          byLayer.computeIfAbsent(one.application().target(), first -> new LinkedHashSet<>());
      rules.readersOf(one).forEach(reader -> stored.add(reader.rule()));
    }
    List<ApprovalRule> all = new ArrayList<>(found);
    byLayer.forEach(
        (layer, stored) ->
            all.add(new ApprovalRule(layer, "", ApprovalRule.Policy.PLAIN, List.copyOf(stored))));
    return List.copyOf(all);
  }

  /** Returns the layers that were read to see whether they override a changed property. */
  Set<KeyRange> overridingLayers() {
    return namesByLayer.keySet().stream()
        .map(one -> KeyRange.prefix(one.getKey()))
        .collect(Collectors.toSet());
  }

  /**
   * Adds the approval rules that apply to a draft's changes. A rule on {@code prod} applies to a
   * change in the base layer even if {@code prod} overrides the property. The override could be
   * deleted during the rollout, and the draft's value would then take effect.
   */
  public Coverage addAll(List<Change> changes) {
    countsOverrides = false;
    for (Change one : changes) {
      one.newList()
          .ifPresentOrElse(
              application -> found.addAll(rules.coveringList(application)),
              () -> add(one.key(), one.before(), List.of(one.after()), readable.test(one.key())));
    }
    return this;
  }

  /**
   * Finds the rules that cover a change of one key.
   *
   * @param outcomes each value that the key may have after the write
   * @param known whether the caller may read the old and new values
   */
  void add(Key key, Optional<Value> before, List<Optional<Value>> outcomes, boolean known) {
    Predicate<ProtectedProperties> changed = one -> alters(one, key, before, outcomes, known);
    List<ProtectedProperties> candidates = rules.reachableFrom(key);
    List<ProtectedProperties> ofReaders =
        candidates.stream().filter(one -> one.shared() && !reached.contains(one)).toList();
    Set<ApprovalRule> own = new LinkedHashSet<>(rules.coveringName(KeyRange.single(key)));
    for (ProtectedProperties one : candidates) {
      boolean settled =
          own.contains(one.rule()) || (found.contains(one.rule()) && ofReaders.isEmpty());
      if (!one.shared() && !settled && changed.test(one)) {
        own.add(one.rule());
      }
    }
    found.addAll(own);
    if (own.isEmpty()) {
      ofReaders.stream().filter(changed).forEach(reached::add);
    }
  }

  /** Whether a change of a key can alter one of the protected properties. */
  private boolean alters(
      ProtectedProperties properties,
      Key key,
      Optional<Value> before,
      List<Optional<Value>> outcomes,
      boolean known) {
    Place place = properties.placeOf(key).orElseThrow();
    if (document(place.path(), Octets.utf8("")).isEmpty() && isInherited(properties, place)) {
      return true;
    }
    return known
        ? WorkMeter.part(() -> changes(properties, key, place, before, outcomes))
        : Stream.concat(Stream.of(before), outcomes.stream())
            .anyMatch(one -> document(place, one).isPresent());
  }

  /**
   * Whether a profile under the approval rule inherits the property that this key of a base layer
   * or a shared layer names, because no higher layer overrides it.
   */
  private boolean isInherited(ProtectedProperties properties, Place place) {
    return properties
        .inheritable(place)
        .filter(name -> !isOverridden(properties, place, name, Dialect.SMALLRYE))
        .isPresent();
  }

  /** Whether each protected profile gets a property from a layer above that of a key. */
  private boolean isOverridden(
      ProtectedProperties properties, Place place, String name, Dialect dialect) {
    Predicate<String> sets =
        layer ->
            namesByLayer
                .computeIfAbsent(Map.entry(layer, dialect), any -> namesIn(layer, dialect))
                .contains(dialect.visible(name));
    Set<String> profiles =
        properties.profiles().isEmpty() ? Set.of(place.profile()) : properties.profiles();
    Predicate<String> byOwnProfile =
        profile ->
            place.profile().isEmpty()
                && !profile.isEmpty()
                && sets.test(properties.application().layer(profile));
    return countsOverrides
        && profiles.stream()
            .allMatch(byOwnProfile.or(profile -> isSetByReaders(properties, profile, sets)));
  }

  /**
   * Whether each protected application hides a property of {@code config/application/} with its own
   * value. Only layers that the caller may read count, so that the result reveals no names in
   * others.
   *
   * <p>A named shared layer never counts as hidden, nor as hiding. Instances choose their named
   * layers themselves.
   */
  private boolean isSetByReaders(
      ProtectedProperties properties, String profile, Predicate<String> sets) {
    return properties.shared()
        && properties.application().isShared()
        && rules.readersOf(properties).stream()
            .map(ProtectedProperties::application)
            .allMatch(
                reader ->
                    Stream.of(reader.layer(profile), reader.target())
                        .anyMatch(layer -> readable.test(Key.of(layer)) && sets.test(layer)));
  }

  /**
   * Returns the properties that a layer sets permanently. It leaves out those in a profile section
   * of a document, in a key with a lease, or from a temporary change.
   */
  private Set<String> namesIn(String layer, Dialect dialect) {
    Map<Key, List<Change>> undone =
        temporary.apply(layer).stream().collect(Collectors.groupingBy(Change::key));
    Set<String> names = new HashSet<>();
    for (KeyValue pair : reader.keys(KeyRange.prefix(layer))) {
      if (pair.leaseId() != 0) {
        continue;
      }
      Key key = Key.of(pair.key());
      String path = new String(pair.key(), StandardCharsets.UTF_8).substring(layer.length());
      Set<String> own = namesOf(path, storedDocument(key), dialect);
      for (Change change : undone.getOrDefault(key, List.of())) {
        own.removeAll(
            Sets.difference(
                namesAt(path, change.after(), dialect), namesAt(path, change.before(), dialect)));
      }
      names.addAll(own);
    }
    return names;
  }

  /**
   * Returns the names of the properties that a key sets if it has this value, which may be a plain
   * value or a document. Returns an empty set if {@code value} is empty, meaning that the key does
   * not exist. {@code path} is the key without its layer's prefix.
   */
  private static Set<String> namesAt(String path, Optional<Value> value, Dialect dialect) {
    return value.isEmpty()
        ? Set.of()
        : namesOf(
            path, value.filter(one -> document(path, one.contentType()).isPresent()), dialect);
  }

  /**
   * Returns the names of the properties that one key sets, apart from those that a document sets
   * only for some profiles.
   *
   * @param path the key without its layer's prefix
   * @param value the key's value if it is a document such as a YAML file. Pass empty for a plain
   *     key, whose path is the name of its only property
   */
  private static Set<String> namesOf(String path, Optional<Value> value, Dialect dialect) {
    Set<String> names = new HashSet<>();
    if (value.isEmpty()) {
      PropertyName.of(path).map(dialect::visible).ifPresent(names::add);
    } else if (!isVerbatim(value)) {
      StoredDocument document = document(path, value.get().contentType()).orElseThrow();
      parse(document, value.get(), dialect).stream()
          .filter(section -> document.profile().isEmpty() && section.condition().isEmpty())
          .flatMap(section -> section.entries().values().stream())
          .forEach(
              entry -> document.name(entry.name()).map(dialect::visible).ifPresent(names::add));
    }
    return names;
  }

  private boolean changes(
      ProtectedProperties properties,
      Key key,
      Place place,
      Optional<Value> before,
      List<Optional<Value>> outcomes) {
    Set<Setting> former = settings(properties, place, before);
    for (Optional<Value> after : outcomes) {
      if (!settings(properties, place, after).equals(former)
          || (!former.isEmpty() && isVerbatim(before) != isVerbatim(after))) {
        return true;
      }
    }
    return !former.isEmpty() && overtakes(key, new Layer(properties, place.layer()));
  }

  /**
   * Whether writing this key would put it ahead of another document that sets protected properties.
   * The most recently written document of a layer wins, so such a write can change a property even
   * if the key's text stays the same.
   */
  private boolean overtakes(Key key, Layer layer) {
    return newestDocuments.computeIfAbsent(layer, this::newest).stream()
        .anyMatch(one -> !Arrays.equals(one.key(), key.bytes()));
  }

  /**
   * Returns the layer's most recently written documents among those that set a property under the
   * rule. There are several if they were written in one revision.
   */
  private List<KeyValue> newest(Layer layer) {
    List<KeyValue> newest = new ArrayList<>();
    for (KeyValue pair : reader.keys(KeyRange.prefix(layer.prefix))) {
      long revision = newest.isEmpty() ? 0 : newest.get(0).modRevision();
      if (pair.modRevision() >= revision
          && WorkMeter.part(() -> hasSettings(layer.properties, Key.of(pair.key())))) {
        if (pair.modRevision() > revision) {
          newest.clear();
        }
        newest.add(pair);
      }
    }
    return newest;
  }

  private boolean hasSettings(ProtectedProperties properties, Key key) {
    Optional<Place> place = properties.placeOf(key).filter(properties::isReachableFrom);
    if (place.isEmpty()) {
      return false;
    }
    Optional<Value> value = storedDocument(key);
    return value.isPresent()
        && (!readable.test(key) || !settings(properties, place.get(), value).isEmpty());
  }

  /**
   * Returns a key's document, or empty if it holds none. The text is left out if the caller may not
   * read it.
   */
  Optional<Value> storedDocument(Key key) {
    return reader
        .typeOf(key)
        .filter(type -> document(key.toString(), type).isPresent())
        .flatMap(
            type ->
                readable.test(key)
                    ? reader.held(key).value()
                    : Optional.of(new Value(Octets.utf8(""), type)));
  }

  private Set<Setting> settings(
      ProtectedProperties properties, Place place, Optional<Value> value) {
    Set<Setting> found = new HashSet<>();
    for (Dialect dialect : Dialect.values()) {
      Set<Setting> some =
          WorkMeter.part(
              () ->
                  document(place, value)
                      .map(
                          document ->
                              settings(properties, place, document, value.orElseThrow(), dialect))
                      .orElse(Set.of()));
      some.forEach(one -> WorkMeter.hold(one.sizeBytes()));
      found.addAll(some);
    }
    return found;
  }

  private Set<Setting> settings(
      ProtectedProperties properties,
      Place place,
      StoredDocument document,
      Value value,
      Dialect dialect) {
    List<Section> sections = parse(document, value, dialect);
    Set<Setting> all =
        properties.settings(
            place,
            document,
            sections,
            dialect,
            name -> isOverridden(properties, place, name, dialect));
    // A key such as quarkus.log.console.json ends like a document's name but holds a plain value,
    // so count it as one property.
    if ((sections.isEmpty() || isVerbatim(Optional.of(value))) && isInherited(properties, place)) {
      all.add(new Setting(dialect, 0, "", place.path(), value.bytes()));
    }
    return all;
  }

  private static List<Section> parse(StoredDocument document, Value value, Dialect dialect) {

    try {
      return document
          .parse(document.text(value.bytes()).text(), new Warnings(), dialect)
          .orElse(List.of());
    } catch (InvalidFileException invalid) {
      // An application reads no property from an invalid document.
      return List.of();
    }
  }

  private static Optional<StoredDocument> document(Place place, Optional<Value> value) {
    return value.flatMap(one -> document(place.path(), one.contentType()));
  }

  /**
   * Returns how a key would be parsed as a document, or empty if it cannot be one. A key with a
   * file extension counts even if its content type marks it as verbatim text, because deleting that
   * type makes it a document.
   */
  static Optional<StoredDocument> document(String path, Octets type) {
    return StoredDocument.of(
        path, Optional.of(type.toString()).filter(one -> !StoredValue.isVerbatim(one)));
  }

  private static boolean isVerbatim(Optional<Value> value) {
    return value.filter(one -> StoredValue.isVerbatim(one.contentType().toString())).isPresent();
  }
}
