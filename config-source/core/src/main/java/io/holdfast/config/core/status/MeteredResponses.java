package io.holdfast.config.core.status;

import io.holdfast.config.core.status.ErrorSources.Responses;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Metrics;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.step.StepMeterRegistry;
import java.util.Comparator;
import java.util.function.Supplier;

/**
 * Reads the HTTP responses from the timers that Spring Boot and Quarkus keep in Micrometer. Loaded
 * only if Micrometer is present.
 */
public final class MeteredResponses {
  private MeteredResponses() {}

  static Responses readGlobal() {
    return read(Metrics.globalRegistry);
  }

  public static Supplier<Responses> of(MeterRegistry registry) {
    return () -> read(registry);
  }

  private static Responses read(MeterRegistry registry) {
    if (registry instanceof CompositeMeterRegistry composite) {
      // Each part sees the same responses, unless it filters them out or keeps no totals.
      return composite.getRegistries().stream()
          .map(MeteredResponses::read)
          .max(Comparator.comparingLong(Responses::all))
          .orElse(Responses.NONE);
    }
    if (registry instanceof StepMeterRegistry) {
      // Its timers return only the count of the last completed step, which is usually a minute.
      return Responses.NONE;
    }
    long failed = 0;
    long all = 0;
    for (Timer timer : registry.find("http.server.requests").timers()) {
      long count = timer.count();
      all += count;
      failed += String.valueOf(timer.getId().getTag("status")).startsWith("5") ? count : 0;
    }
    return new Responses(failed, all);
  }
}
