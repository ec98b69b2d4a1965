package io.holdfast.config;

import io.holdfast.config.core.LiveStore;
import io.holdfast.config.core.apply.Snapshots;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.framework.SmallRyeNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/** Gives each thread the property names of the revision that it sees in a Config. Thread-safe. */
final class PropertyNames {
  /**
   * The number of cached lists of property names. Threads can see four revisions at once: the
   * current one, one being validated, one being injected into beans, and one pinned by a request.
   */
  private static final int KEPT_MAX = 4;

  private record Listed(Snapshots values, SmallRyeNames.Names names) {}

  private final Config config;
  private final List<HoldfastConfigSource> sources;
  private final boolean smallRye = RuntimeKind.hasSmallRye();
  private final Optional<SmallRyeNames> cache;

  /**
   * The cached listings, newest first. A race between threads may lose one, which only costs
   * another listing.
   */
  private volatile List<Listed> kept = List.of();

  PropertyNames(Config config) {
    this.config = config;
    sources = HoldfastConfigSource.among(config);
    cache =
        smallRye ? SmallRyeNames.of(config, this::ofThread, this::invalidate) : Optional.empty();
  }

  /**
   * Returns the {@code PropertyNames} object for a Config; empty if the Config has no Holdfast
   * config source.
   */
  static Optional<PropertyNames> of(Config config) {
    return HoldfastConfigSource.among(config).stream()
        .findFirst()
        .map(source -> source.namesOf(config));
  }

  /**
   * Makes the Config get its property names from this object instead of from SmallRye's cache of
   * names. If that cache cannot be replaced, it is refilled instead, but only if a configuration
   * change has already added or removed properties.
   */
  void start() {
    if (!install() && sources.stream().anyMatch(HoldfastConfigSource::hasChangedNames)) {
      renew();
    }
  }

  private boolean install() {
    return cache.filter(one -> one.install(this::invalidate)).isPresent();
  }

  /**
   * Computes the property names for the revision that this thread sees, in advance, so that no
   * request has to wait for them.
   */
  void renew() {
    if (install()) {
      ofThread();
    } else if (smallRye) {
      SmallRyeNames.renewForAllThreads(config);
    }
  }

  private void invalidate() {
    kept = List.of();
  }

  private SmallRyeNames.Names ofThread() {
    Map<LiveStore, ConfigSnapshot> seen = new HashMap<>();
    sources.forEach(source -> seen.put(source.store(), source.snapshotForListing()));
    Snapshots values = new Snapshots(seen);
    List<Listed> known = kept;
    for (Listed one : known) {
      if (isSame(one.values(), values)) {
        return one.names();
      }
    }
    SmallRyeNames.Names names =
        known.stream()
            .filter(one -> one.values().hasNamesOf(values))
            .findFirst()
            .map(Listed::names)
            .orElseGet(() -> list(values));
    kept =
        Stream.concat(Stream.of(new Listed(values, names)), known.stream())
            .limit(KEPT_MAX)
            .toList();
    return names;
  }

  @SuppressWarnings("ReferenceEquality") // Snapshots are compared by identity, because comparing
  // their contents would be slow.
  private boolean isSame(Snapshots one, Snapshots other) {
    for (HoldfastConfigSource source : sources) {
      if (one.of(source.store()) != other.of(source.store())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Lists the names for the given snapshots. Lookups that interceptors make meanwhile are not
   * recorded, because nothing depends on them.
   */
  private SmallRyeNames.Names list(Snapshots values) {
    return new PinnedView(values)
        .read(
            () -> PropertyLookups.unrecorded(() -> RawValues.unnoticed(cache.orElseThrow()::list)));
  }
}
