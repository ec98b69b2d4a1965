package io.holdfast.config;

import io.holdfast.config.core.LiveStore;
import io.holdfast.config.core.apply.Snapshots;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.internal.StoreView;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** A snapshot of each store of a Config. */
record PinnedView(Map<LiveStore, ConfigSnapshot> snapshots) implements StoreView {
  PinnedView(Snapshots values) {
    this(values.byStore());
  }

  @Override
  public Set<String> changedIn(StoreView other) {
    return new Snapshots(snapshots).changedIn(new Snapshots(((PinnedView) other).snapshots));
  }

  @Override
  public <T> T read(Supplier<T> lookups) {
    try (ConfigPin pin = ConfigPin.at(snapshots)) {
      return lookups.get();
    }
  }

  @Override
  public long revision() {
    return snapshots.values().stream().mapToLong(ConfigSnapshot::revision).max().orElse(0);
  }

  @Override
  public Set<String> names() {
    Set<String> names = new HashSet<>();
    snapshots.values().forEach(snapshot -> names.addAll(snapshot.listedNames()));
    return names;
  }

  @Override
  public boolean isOverlaid() {
    return snapshots.values().stream().anyMatch(snapshot -> snapshot.beneath().isPresent());
  }

  @Override
  public Set<String> stagedNames() {
    Set<String> names = new HashSet<>();
    snapshots.values().forEach(one -> names.addAll(one.differences(one.stored())));
    return names;
  }

  @Override
  public boolean has(String name) {
    return snapshots.values().stream().anyMatch(snapshot -> snapshot.isListed(name));
  }
}
