package io.holdfast.config;

import io.holdfast.config.core.LiveStore;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.internal.StoreView;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.evidence.Reads;
import io.holdfast.config.internal.mapping.LiveMappings;
import io.holdfast.config.internal.mapping.MappingStores;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.Config;

/** The Holdfast sources of a Config, as its live mappings use them. */
record MappingSources(List<HoldfastConfigSource> sources) implements MappingStores {
  /** Makes the mappings of a SmallRye Config live, unless the application has turned that off. */
  static void install(Config config) {
    if (RawValues.unnoticed(() -> config.getOptionalValue(ConfigWatch.FOLLOW, Boolean.class))
        .orElse(true)) {
      LiveMappings.install(config, new MappingSources(HoldfastConfigSource.among(config)));
    }
  }

  @Override
  public Map<Object, Object> keptByPin() {
    return ConfigPin.kept();
  }

  @Override
  public StoreView view() {
    Map<LiveStore, ConfigSnapshot> seen = new HashMap<>();
    sources.forEach(source -> seen.put(source.store(), source.snapshot()));
    return new PinnedView(seen);
  }

  @Override
  public Reads reads() {
    return sources.get(0).store().reads();
  }
}
