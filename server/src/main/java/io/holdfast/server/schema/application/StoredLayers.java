package io.holdfast.server.schema.application;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.mvcc.KeyRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The keys of an application's layers at one revision, each parsed once. Not thread-safe. */
public final class StoredLayers {
  private static final long ENTRY_BYTES = 40;

  private record Parsing(Octets key, StoredValue value, boolean documents, Dialect dialect) {
    @Override
    public int hashCode() {
      return key.hashCode();
    }
  }

  /** A key with the prefix of its layer. */
  record Parsed(String layer, StoredKey key) {}

  private final ApplicationKeys place;
  private final SortedMap<Octets, StoredValue> values;
  private final Map<Parsing, Optional<Parsed>> parsed;

  private final Predicate<String> unread;
  private final Predicate<StoredClaim> markedSecrets;
  private final Map<String, Dependencies> dependencies = new HashMap<>();

  /**
   * Takes the values of some layers.
   *
   * @param unread the layers that may have further keys
   */
  public StoredLayers(
      ApplicationKeys place, SortedMap<Octets, StoredValue> values, Set<String> unread) {
    this(place, values, unread::contains, claim -> false);
  }

  /**
   * The same for values that are to be shown.
   *
   * @param markedSecrets see {@link #isMarkedSecret}
   */
  public StoredLayers(
      ApplicationKeys place,
      SortedMap<Octets, StoredValue> values,
      Predicate<String> unread,
      Predicate<StoredClaim> markedSecrets) {
    this(place, values, unread, markedSecrets, new HashMap<>());
  }

  private StoredLayers(
      ApplicationKeys place,
      SortedMap<Octets, StoredValue> values,
      Predicate<String> unread,
      Predicate<StoredClaim> markedSecrets,
      Map<Parsing, Optional<Parsed>> parsed) {
    this.place = place;
    this.values = values;
    this.unread = unread;
    this.markedSecrets = markedSecrets;
    this.parsed = parsed;
  }

  /** The same layers at another revision, which shares the documents that are already parsed. */
  public StoredLayers with(SortedMap<Octets, StoredValue> others) {
    return new StoredLayers(place, others, unread, markedSecrets, parsed);
  }

  /** The same with only some keys. */
  StoredLayers only(Predicate<Octets> kept) {
    WorkMeter.hold(ENTRY_BYTES * values.size());
    SortedMap<Octets, StoredValue> some = new TreeMap<>(values);
    some.keySet().removeIf(kept.negate());
    return with(some);
  }

  public Dependencies dependenciesOf(String layer) {
    return dependencies.computeIfAbsent(layer, one -> Dependencies.ofLayer(this, one));
  }

  /** The profiles in the names of the application's own documents and properties. */
  public Set<String> namedProfiles() {
    Set<String> profiles = new TreeSet<>();
    for (Octets key : values.keySet()) {
      parse(key, true)
          .filter(any -> place.isOwn(key.toString()))
          .ifPresent(
              stored -> {
                stored.document().flatMap(StoredDocument::profile).ifPresent(profiles::add);
                stored.read(0, StoredKey.Profiles.NONE, List::of).claims().stream()
                    .flatMap(claim -> ProfileNames.at(claim.name(), 0).stream())
                    .forEach(prefix -> profiles.add(prefix.profiles().get(0)));
              });
    }
    return profiles;
  }

  /**
   * Whether the value is a secret for a reason that neither it nor the application's schema shows.
   */
  boolean isMarkedSecret(StoredClaim claim) {
    return markedSecrets.test(claim);
  }

  boolean isUnread(String layer) {
    return unread.test(layer);
  }

  SortedMap<Octets, StoredValue> valuesOf(String layer) {
    return values.subMap(Octets.utf8(layer), Octets.of(KeyRange.prefix(layer).end()));
  }

  ApplicationKeys place() {
    return place;
  }

  SortedMap<Octets, StoredValue> values() {
    return values;
  }

  /** Empty for a key that belongs to no layer. */
  Optional<StoredKey> parse(Octets key, boolean documents) {
    return parse(key, values.get(key), documents, Dialect.SMALLRYE).map(Parsed::key);
  }

  /** Visits the keys that belong to a layer, in order. */
  void forEach(boolean documents, Dialect dialect, Consumer<Parsed> visitor) {
    values.forEach((key, value) -> parse(key, value, documents, dialect).ifPresent(visitor));
  }

  private Optional<Parsed> parse(
      Octets key, StoredValue value, boolean documents, Dialect dialect) {
    return parsed.computeIfAbsent(new Parsing(key, value, documents, dialect), this::parse);
  }

  private Optional<Parsed> parse(Parsing one) {
    Optional<String> layer = place.layerOf(one.key.toString());
    int length = layer.isEmpty() ? one.key.length() : Octets.utf8(layer.get()).length();
    return length < one.key.length()
        ? Optional.of(
            new Parsed(
                layer.get(), new StoredKey(one.key, length, one.value, one.documents, one.dialect)))
        : Optional.empty();
  }
}
