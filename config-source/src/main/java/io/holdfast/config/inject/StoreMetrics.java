package io.holdfast.config.inject;

import io.holdfast.config.ConfigStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Metrics;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.eclipse.microprofile.config.Config;

/** Gauges of Micrometer. Loaded only where it is present. */
final class StoreMetrics {
  private StoreMetrics() {}

  /** Adds them, and answers what removes them. */
  static Runnable add(Config config, Following following) {
    List<Gauge> gauges =
        List.of(
            gauge(
                "holdfast.config.away",
                "Time for which the configuration store has been unreachable; 0 while connected",
                "seconds",
                config,
                StoreMetrics::secondsAway),
            gauge(
                "holdfast.config.age",
                "Time since the current values were last known to be up to date",
                "seconds",
                following,
                from -> from.age().toMillis() / 1000.0),
            gauge(
                "holdfast.config.lag",
                "Time for which a received change has been waiting to be applied to beans",
                "seconds",
                following,
                from -> from.lag().toMillis() / 1000.0),
            gauge(
                "holdfast.config.revision",
                "Store revision of the current configuration",
                "",
                config,
                StoreMetrics::revision),
            gauge(
                "holdfast.config.rejected",
                "Number of fields, mappings and beans whose new value was rejected",
                "",
                following,
                from -> from.rejections().size()),
            gauge(
                "holdfast.config.restart.required",
                "Number of changed properties that require a restart",
                "",
                following,
                from -> from.outcome().restartRequired().size()));
    return () -> gauges.forEach(Metrics.globalRegistry::remove);
  }

  private static <T> Gauge gauge(
      String name, String description, String unit, T source, ToDoubleFunction<T> value) {
    return Gauge.builder(name, source, value)
        .description(description)
        .baseUnit(unit.isEmpty() ? null : unit)
        .register(Metrics.globalRegistry);
  }

  private static double secondsAway(Config config) {
    return ConfigStatus.of(config).stream()
        .filter(status -> !status.current())
        .mapToDouble(status -> Duration.between(status.since(), Instant.now()).toMillis() / 1000.0)
        .max()
        .orElse(0);
  }

  private static double revision(Config config) {
    return ConfigStatus.of(config).stream().mapToLong(ConfigStatus::revision).max().orElse(0);
  }
}
