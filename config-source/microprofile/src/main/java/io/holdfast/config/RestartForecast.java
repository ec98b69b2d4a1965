package io.holdfast.config;

import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.evidence.Readers;
import io.holdfast.config.internal.evidence.Reads;
import io.holdfast.formats.keys.ProfileNames;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.eclipse.microprofile.config.Config;

/**
 * Finds the properties that would need a restart if they changed. It converts no value, so it runs
 * none of the application's converters. Each object is used once.
 */
final class RestartForecast {
  private final HoldfastConfigSource source;
  private final Readers readers;
  private final Config config;
  private final Set<String> declared;

  RestartForecast(HoldfastConfigSource source) {
    this.source = source;
    this.readers = source.readers();
    this.config = readers.config();
    this.declared = readers.declaredNames();
  }

  /** Returns them without the settings of the runtime that the schema describes. */
  Set<String> names(Predicate<String> overridden) {
    Set<String> candidates = new HashSet<>(declared);
    candidates.addAll(source.store().reads().namesReadOnce());
    RawValues.unnoticed(config::getPropertyNames).forEach(candidates::add);
    Set<String> found = new HashSet<>();
    for (String name : candidates) {
      if (ProfileNames.isMarked(name) || RuntimeSettings.isReadBeforeStore(name)) {
        continue;
      }
      boolean refers = RawValues.hasExpression(config, name);
      if ((refers || isWorthReporting(name)) && needsRestart(name)) {
        found.add(name);
        if (refers) {
          found.addAll(PropertyLookups.during(() -> RawValues.text(config, name)).names());
        }
      }
    }
    found.removeIf(
        name ->
            ProfileNames.isMarked(name)
                || RuntimeSettings.isReadBeforeStore(name)
                || source.store().listed.isLive(name)
                || !isWorthReporting(name)
                || overridden.test(name));
    return found;
  }

  /** A runtime looks up thousands of settings, which would displace the application's own. */
  private boolean isWorthReporting(String name) {
    return !RuntimeSettings.isOne(name)
        || declared.stream().anyMatch(own -> name.equals(own) || name.startsWith(own + "."))
        || (!name.startsWith(RuntimeSettings.QUARKUS) && RawValues.isSet(config, name));
  }

  private boolean needsRestart(String name) {
    // A lookup that has built a mapping says nothing about how the mapping is used.
    List<Reads.Reader> observed =
        source.onceReaders(name, Long.MAX_VALUE, true).stream()
            .filter(one -> !one.mapping() && (!one.framework() || RawValues.isSet(config, name)))
            .toList();
    return source.store().listed.needsRestart(name, readers.readsOnce(name, observed));
  }
}
