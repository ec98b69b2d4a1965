package io.holdfast.server.configuration.check;

import com.google.common.collect.Iterables;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Dependencies;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.application.ApplicationRule;
import io.holdfast.server.mvcc.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Accepts common writes without reading the store: small values whose validity depends on no other
 * key. It never refuses a write; what it cannot accept goes to {@link FullCheck}.
 */
public record QuickCheck(SchemaCache cache, Viewer viewer) {
  /** The work limit, which is small because this check runs on a network thread. */
  private static final long STEPS_MAX = 1 << 20;

  private static final long STEPS_PER_TARGET = 1_000;

  /** Whether the writes are certainly valid. */
  public boolean accepts(List<Write> writes) {
    try {
      return WorkMeter.run(
          STEPS_MAX,
          (bytes, steps) -> {},
          () -> WorkMeter.part(STEPS_MAX, () -> writes.stream().allMatch(this::accepts)));
    } catch (WorkMeter.Exceeded notQuick) {
      return false;
    }
  }

  private boolean accepts(Write write) {
    if (write.puts().isEmpty() && cache.index().isEmpty()) {
      return true;
    }
    if (!write.isSmall() || write.touches(Catalog.KEYS) || !FlagCheck.acceptsQuickly(write)) {
      return false;
    }
    Optional<Map<Octets, Optional<StoredValue>>> changes = write.byKey();
    return changes.isPresent()
        && changes.get().entrySet().stream().allMatch(one -> accepts(one.getKey(), one.getValue()));
  }

  private boolean accepts(Octets name, Optional<StoredValue> value) {
    byte[] key = name.toByteArray();
    Optional<String> text = name.text();
    Set<String> targets = cache.index().targetsOf(Stream.of(KeyRange.single(key)));
    WorkMeter.spend(STEPS_PER_TARGET * targets.size());
    for (String target : targets) {
      Optional<Catalog> catalog = cache.catalogIfCurrent(target);
      if (text.isEmpty()
          || catalog.isEmpty()
          || !applicationAccepts(catalog.get(), text.get(), value)) {
        return false;
      }
      Optional<StoredSchema> json = catalog.get().json();
      if (value.isPresent()
          && json.isPresent()
          && Catalog.rangeOf(target).contains(key)
          && parsed(json.get())
              .flatMap(ParsedSchema::json)
              .filter(rule -> rule.acceptsQuickly(text.get(), value.get()))
              .isEmpty()) {
        return false;
      }
    }
    return true;
  }

  private Optional<ParsedSchema> parsed(StoredSchema schema) {
    return cache.ifParsed(schema.name(), schema.modRevision());
  }

  private boolean applicationAccepts(Catalog catalog, String key, Optional<StoredValue> value) {
    if (catalog.place().isEmpty()) {
      return true;
    }
    // An expression depends on other keys, so it needs the full check.
    if (value.flatMap(StoredValue::plainText).filter(text -> text.contains("${")).isPresent()) {
      return false;
    }
    ApplicationKeys place = catalog.place().get();
    // A shared layer also affects profiles that have a layer but no schema. Only the full check can
    // find those profiles.
    if (place.named().stream().anyMatch(layer -> layer.isOwn(key))) {
      return false;
    }
    List<String> further =
        place
            .ownerOf(key)
            .profileOf(key)
            .filter(any -> value.isPresent())
            .map(List::of)
            .orElse(List.of());
    for (Map.Entry<List<String>, List<StoredSchema>> environment :
        catalog.environments(further).entrySet()) {
      List<String> layers = place.layers(environment.getKey());
      if (layers.stream().noneMatch(key::startsWith)) {
        continue;
      }
      Optional<List<Dependencies>> known =
          viewer.cached(
              layers,
              layer -> viewer.admits(layer, !place.isOwn(key) && !place.shared().isOwn(layer)),
              layer -> cache.dependenciesIfCurrent(place.target(), layer));
      for (StoredSchema version :
          Iterables.concat(
              environment.getValue(), catalog.previous(environment.getKey()).stream().toList())) {
        if (known.isEmpty()
            || !ApplicationRule.acceptsAlone(
                place,
                key,
                value,
                known.get(),
                version.about().orElseThrow().stems(),
                () -> parsed(version).flatMap(ParsedSchema::declarations))) {
          return false;
        }
      }
    }
    return true;
  }
}
