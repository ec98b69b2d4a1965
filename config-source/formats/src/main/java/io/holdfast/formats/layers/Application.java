package io.holdfast.formats.layers;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.DialectSigns;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * An in-memory snapshot of the keys in an application's configuration layers, with the rules by
 * which the application reads them. Copies made from a snapshot share its cache of parsed files.
 * Not thread-safe.
 */
public final class Application {
  private static final long ENTRY_BYTES = 40;

  /** A parsed key, with the folder of the layer that contains it, such as {@code config/shop/}. */
  public record Parsed(String layer, StoredKey key) {}

  /**
   * What else must be known to interpret an application's keys: whether they are complete, and
   * which values are secrets.
   *
   * @param unread tests a layer's prefix; true if the layer was not read in full, and so may have
   *     further keys
   * @param markedSecrets true for a value that is explicitly marked as a secret, regardless of its
   *     name and of the schema
   * @param markedOrdinary true for a value that is explicitly marked as not secret, although its
   *     name suggests a secret
   */
  public record Context(
      Predicate<String> unread,
      Predicate<StoredClaim> markedSecrets,
      Predicate<StoredClaim> markedOrdinary) {
    public static final Context NONE = new Context(layer -> false, claim -> false);

    public Context(Predicate<String> unread, Predicate<StoredClaim> markedSecrets) {
      this(unread, markedSecrets, claim -> false);
    }
  }

  private record Rules(Dialect dialect, boolean documents) {}

  private record Parsing(Octets key, StoredValue value, Rules rules) {
    @Override
    public int hashCode() {
      return key.hashCode();
    }
  }

  private final ApplicationKeys place;
  private final SortedMap<Octets, StoredValue> values;
  private final Context context;
  private final Rules rules;
  private final Map<Parsing, Optional<Parsed>> parsed;
  private final Map<String, Dependencies> dependencies = new HashMap<>();

  /**
   * Creates a snapshot from keys with their full names. They are read by SmallRye's rules, unless
   * {@link #readAs} selects others.
   */
  public Application(
      ApplicationKeys place, SortedMap<Octets, StoredValue> values, Context context) {
    this(place, values, context, new Rules(Dialect.SMALLRYE, true), new HashMap<>());
  }

  /** Creates a snapshot from all keys of the application's layers. */
  public Application(ApplicationKeys place, SortedMap<Octets, StoredValue> values) {
    this(place, values, Context.NONE);
  }

  private Application(
      ApplicationKeys place,
      SortedMap<Octets, StoredValue> values,
      Context context,
      Rules rules,
      Map<Parsing, Optional<Parsed>> parsed) {
    this.place = place;
    this.values = values;
    this.context = context;
    this.rules = rules;
    this.parsed = parsed;
  }

  /**
   * Returns a view of the same keys that is read by Spring's or SmallRye's rules.
   *
   * @param documents whether a key that holds a whole file, such as {@code application.yaml}, is
   *     expanded into properties
   */
  public Application readAs(Dialect dialect, boolean documents) {
    return new Application(place, values, context, new Rules(dialect, documents), parsed);
  }

  /** Returns a copy with the given changes applied. An empty {@code Optional} deletes its key. */
  public Application with(Map<Octets, Optional<StoredValue>> changes) {
    WorkMeter.hold(ENTRY_BYTES * (values.size() + changes.size()));
    SortedMap<Octets, StoredValue> next = new TreeMap<>(values);
    changes.forEach((key, value) -> next.compute(key, (same, former) -> value.orElse(null)));
    return withValues(next);
  }

  /** Returns a snapshot of the same application that has the given keys instead of this one's. */
  public Application withValues(SortedMap<Octets, StoredValue> others) {
    return new Application(place, others, context, rules, parsed);
  }

  /**
   * Returns all keys of the named shared layers that the application uses in this snapshot or in
   * {@code other}. If the two snapshots list different shared layers, these are the keys whose
   * effect on the application may differ.
   */
  public Set<Octets> keysOfOtherUses(Application other) {
    Set<Octets> keys = new TreeSet<>();
    for (Application state : List.of(this, other)) {
      for (Octets key : state.values.keySet()) {
        if (state.place.named().stream().anyMatch(one -> one.isOwn(key.toString()))) {
          keys.add(key);
        }
      }
    }
    return keys;
  }

  /** Returns a copy with only the matching keys. */
  public Application only(Predicate<Octets> kept) {
    Application some = with(Map.of());
    some.values.keySet().removeIf(kept.negate());
    return some;
  }

  /**
   * Returns the effective properties under some profiles, given highest priority first. No profile
   * is implied.
   */
  public EffectiveConfig resolve(List<String> profiles) {
    return resolve(StoredKey.Profiles.of(profiles));
  }

  /**
   * Returns the effective properties for a runtime that has two lists of active profiles: one
   * selects layers and stored files, and the other selects names such as {@code %prod.port}.
   */
  public EffectiveConfig resolve(StoredKey.Profiles active) {
    return resolve(place.layers(active.documents()), active);
  }

  /**
   * Returns the effective properties of some layers in any order, such as Spring Cloud Config
   * Server's. The profiles select only stored files and names.
   *
   * @param layers folders of the application or of its shared layers, highest priority first
   */
  public EffectiveConfig resolve(List<String> layers, StoredKey.Profiles active) {
    return new EffectiveConfig(this, layers, active);
  }

  /**
   * Returns the profiles, and combinations of profiles, that the application's keys mention in
   * their layer, their name or the file that they hold. For example, the key {@code %eu.%prod.port}
   * gives {@code [eu]}, {@code [prod]} and {@code [eu, prod]}.
   *
   * @param keys selects the keys to examine
   */
  public Set<List<String>> profiles(Predicate<Octets> keys) {
    NamedProfiles named = new NamedProfiles(new LinkedHashSet<>());
    values.forEach(
        (key, value) -> {
          if (keys.test(key)) {
            // Add the profile of the key's layer, such as prod for config/shop,prod/. A new profile
            // may have no properties yet, only an empty key with that name.
            Layer.of(key.toString(), place.root()).flatMap(Layer::profile).ifPresent(named::add);
            parse(key).ifPresent(one -> named.addFrom(one.key));
          }
        });
    return named.found();
  }

  /**
   * Infers whether the application uses Spring Boot or SmallRye Config from the property names in
   * its own layers. Shared layers are ignored, because both kinds of application may read them.
   */
  public Optional<Dialect> signs() {
    List<Map.Entry<Octets, StoredValue>> own = new ArrayList<>();
    values.forEach(
        (key, value) ->
            place
                .ownLayerOf(key.toString())
                .ifPresent(
                    layer ->
                        own.add(Map.entry(key.dropFirst(Octets.utf8(layer).length()), value))));
    return DialectSigns.ofKeys(own.stream());
  }

  public ApplicationKeys place() {
    return place;
  }

  public Dialect dialect() {
    return rules.dialect;
  }

  public Context context() {
    return context;
  }

  public SortedMap<Octets, StoredValue> values() {
    return values;
  }

  /** Returns the keys of one layer, whose prefix ends with a slash. */
  public SortedMap<Octets, StoredValue> valuesOf(String layer) {
    String end = layer.substring(0, layer.length() - 1) + (char) ('/' + 1);
    return values.subMap(Octets.utf8(layer), Octets.utf8(end));
  }

  public Dependencies dependenciesOf(String layer) {
    return dependencies.computeIfAbsent(layer, one -> Dependencies.ofLayer(this, one));
  }

  /** Visits the keys that belong to a layer, in order. */
  public void forEach(Consumer<Parsed> visitor) {
    values.forEach((key, value) -> parse(key, value).ifPresent(visitor));
  }

  /** Returns a key with its layer; empty if it belongs to no layer. */
  public Optional<Parsed> parse(Octets key) {
    return parse(key, values.get(key));
  }

  private Optional<Parsed> parse(Octets key, StoredValue value) {
    return parsed.computeIfAbsent(
        new Parsing(key, value, rules),
        first -> {
          Optional<String> layer = place.layerOf(key.toString());
          int length = layer.isEmpty() ? key.length() : Octets.utf8(layer.get()).length();
          return layer
              .filter(any -> length < key.length())
              .map(
                  one ->
                      new Parsed(
                          one, new StoredKey(key, length, value, rules.documents, rules.dialect)));
        });
  }
}
