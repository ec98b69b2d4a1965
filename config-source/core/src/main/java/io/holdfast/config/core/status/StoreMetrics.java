package io.holdfast.config.core.status;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Metrics;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The Micrometer gauges for an application's configuration. Loaded only if Micrometer is present.
 */
public final class StoreMetrics {
  private StoreMetrics() {}

  /** Registers the gauges in the global registry, and returns the action that removes them. */
  public static Runnable add(ApplicationStatus following) {
    return add(following, Metrics.globalRegistry);
  }

  /** Registers the gauges in the given registry, and returns the action that removes them. */
  public static Runnable add(ApplicationStatus following, MeterRegistry registry) {
    List<Gauge.Builder<ApplicationStatus>> gauges =
        List.of(
            gauge(
                "holdfast.config.away",
                "Time for which the configuration store has been unreachable; 0 while connected",
                "seconds",
                following,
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
                following,
                StoreMetrics::revision),
            gauge(
                "holdfast.config.retained",
                "Number of properties that keep their values because the store was replaced",
                "",
                following,
                from ->
                    from.connections().stream().mapToInt(status -> status.retained().size()).sum()),
            gauge(
                "holdfast.config.start.fallback",
                "Number of properties for which the instance fell back to the last good start",
                "",
                following,
                from ->
                    from.connections().stream()
                        .mapToInt(status -> status.startFallback().size())
                        .sum()),
            gauge(
                "holdfast.config.rejected",
                "Number of fields, mappings and beans whose new value was rejected",
                "",
                following,
                from -> from.outcome().rejected().size()),
            gauge(
                "holdfast.config.restart.required",
                "Number of changed properties that require a restart",
                "",
                following,
                from -> from.outcome().restartRequired().size()));
    List<Gauge> added = gauges.stream().map(gauge -> gauge.register(registry)).toList();
    return () -> added.forEach(registry::remove);
  }

  private static <T> Gauge.Builder<T> gauge(
      String name, String description, String unit, T source, ToDoubleFunction<T> value) {
    return Gauge.builder(name, source, value)
        .description(description)
        .baseUnit(unit.isEmpty() ? null : unit);
  }

  private static double secondsAway(ApplicationStatus following) {
    return following.connections().stream()
        .filter(status -> !status.connected())
        .mapToDouble(status -> Duration.between(status.since(), Instant.now()).toMillis() / 1000.0)
        .max()
        .orElse(0);
  }

  private static double revision(ApplicationStatus following) {
    return following.connections().stream().mapToLong(StoreStatus::revision).max().orElse(0);
  }
}
