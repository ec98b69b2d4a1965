package io.holdfast.server.configuration.check;

import io.holdfast.formats.flags.FlagDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Looks up which feature flags will be defined, once a write is applied, in the keys named {@code
 * flagd}. Those hold flag definitions in the JSON format of OpenFeature's flagd. Each key is parsed
 * once. Use a new object for each write that is checked.
 */
final class DefinedFlags {
  private final StoreView store;
  private final UnaryOperator<ApplicationKeys> resolver;
  private final Map<Octets, StoredValue> written;
  private final List<KeyRange> deleted;

  /**
   * Caches the names of the feature flags that each {@code flagd} key defines. The value is an
   * empty {@code Optional} if the key does not exist.
   */
  private final Map<String, Optional<Set<String>>> names = new HashMap<>();

  private final Map<Layer, List<String>> keys = new HashMap<>();

  /** Creates the lookup. {@code resolver} finds the shared layers that an application uses. */
  DefinedFlags(
      StoreView store,
      UnaryOperator<ApplicationKeys> resolver,
      Map<Octets, StoredValue> written,
      List<KeyRange> deleted) {
    this.resolver = resolver;
    this.store = store;
    this.written = written;
    this.deleted = deleted;
  }

  /**
   * Returns a key named "flagd" that defines the feature flag and applies to at least some of the
   * instances that read a layer.
   */
  Optional<String> keyThatDefines(String flag, Layer layer) {
    List<String> candidates = keys.computeIfAbsent(layer, this::keysInEffect);
    WorkMeter.spend(candidates.size());
    return candidates.stream()
        .filter(key -> namesIn(key).orElse(Set.of()).contains(flag))
        .findFirst();
  }

  /**
   * Returns the {@code flagd} keys that can apply to readers of a layer: the one with the highest
   * precedence and, for a layer without a profile, those in the application's profile layers.
   */
  private List<String> keysInEffect(Layer layer) {
    List<String> found = new ArrayList<>();
    resolver.apply(layer.owner()).layers(layer.profile().stream().toList()).stream()
        .map(prefix -> prefix + FlagDocument.PROPERTY)
        .filter(key -> namesIn(key).isPresent())
        .findFirst()
        .ifPresent(found::add);
    if (layer.profile().isEmpty()) {
      found.addAll(keysOfProfiles(layer.owner()));
    }
    return found;
  }

  private Set<String> keysOfProfiles(ApplicationKeys place) {
    Set<String> found = new TreeSet<>();
    Consumer<Octets> collector =
        name -> {
          WorkMeter.spend(name.length());
          String key = name.toString();
          place
              .profileOf(key)
              .filter(profile -> key.equals(place.layer(profile) + FlagDocument.PROPERTY))
              .ifPresent(profile -> found.add(key));
        };
    written.keySet().forEach(collector);
    store.forEach(
        KeyRange.prefix(place.profilesPrefix()),
        false,
        pair -> collector.accept(Octets.of(pair.key())));
    return found;
  }

  private Optional<Set<String>> namesIn(String key) {
    return names.computeIfAbsent(
        key,
        first ->
            valueOf(Octets.utf8(key))
                .map(value -> FlagDocument.read(value.plainText().orElse("")).flagNames()));
  }

  private Optional<StoredValue> valueOf(Octets key) {
    byte[] bytes = key.toByteArray();
    WorkMeter.spend(deleted.size());
    return written.containsKey(key) || deleted.stream().anyMatch(range -> range.contains(bytes))
        ? Optional.ofNullable(written.get(key))
        : Optional.ofNullable(KeyState.read(store, key).values().get(key));
  }
}
