package io.holdfast.driver.internal.observe;

import io.holdfast.driver.shared.internal.PostponedMetrics;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.Metrics;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;

/** Metrics in the global registry of Micrometer. Loaded only where it is present. */
final class MicrometerMetrics implements Observer {
  /**
   * The metrics of Helidon MP fail on a long task timer, and cause a warning if any meter is
   * registered before they have added their registry.
   */
  private final boolean onHelidon =
      Observers.isPresent("io.helidon.microprofile.metrics.RegistryFactory");

  @Override
  public Ending requestBegins(RequestName name) {
    if (onHelidon) {
      return Metrics.globalRegistry.getRegistries().isEmpty() ? null : timed(name);
    }
    if (PostponedMetrics.isActive()) {
      PostponedMetrics.record(() -> inFlight(name));
      return timed(name);
    }
    LongTaskTimer.Sample active = inFlight(name).start();
    Ending timed = timed(name);
    return outcome -> {
      active.stop();
      timed.ended(outcome);
    };
  }

  private static LongTaskTimer inFlight(RequestName name) {
    // No gauge: a second copy of the driver, as inside the ConfigSource, could not add to it.
    return LongTaskTimer.builder("holdfast.driver.requests.active")
        .description("Requests in flight")
        .tag("method", name.toString())
        .register(Metrics.globalRegistry);
  }

  private static Ending timed(RequestName name) {
    long startNanos = System.nanoTime();
    return outcome -> {
      long nanos = System.nanoTime() - startNanos;
      PostponedMetrics.record(
          () ->
              Timer.builder("holdfast.driver.requests")
                  .description("Request duration, including retries")
                  .tag("method", name.toString())
                  .tag("outcome", outcome.text())
                  .register(Metrics.globalRegistry)
                  .record(nanos, TimeUnit.NANOSECONDS));
    };
  }

  @Override
  public void watchInterrupted(String endpoint, String reason) {
    PostponedMetrics.record(
        () ->
            Counter.builder("holdfast.driver.watch.interruptions")
                .description("Number of watch disconnections")
                .tag("reason", reason)
                .register(Metrics.globalRegistry)
                .increment());
  }

  @Override
  public void watchResumed(String endpoint, long interruptedNanos) {
    // What counts is in the interruptions.
  }

  @Override
  public void leaseLost(long id, String reason) {
    PostponedMetrics.record(
        () ->
            Counter.builder("holdfast.driver.leases.lost")
                .description("Leases lost while being kept alive")
                .tag("reason", reason)
                .register(Metrics.globalRegistry)
                .increment());
  }
}
