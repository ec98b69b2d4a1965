package io.holdfast.driver.internal.observe;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.Metrics;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;

/** Metrics in the global registry of Micrometer. Loaded only where it is present. */
final class MicrometerMetrics implements Observer {
  @Override
  public Ending requestBegins(RequestName name) {
    // No gauge: a second copy of the driver, as inside the ConfigSource, could not add to it.
    LongTaskTimer.Sample active =
        LongTaskTimer.builder("holdfast.driver.requests.active")
            .description("Requests in flight")
            .tag("method", name.toString())
            .register(Metrics.globalRegistry)
            .start();
    long startNanos = System.nanoTime();
    return outcome -> {
      long nanos = System.nanoTime() - startNanos;
      active.stop();
      Timer.builder("holdfast.driver.requests")
          .description("Request duration, including retries")
          .tag("method", name.toString())
          .tag("outcome", outcome.text())
          .register(Metrics.globalRegistry)
          .record(nanos, TimeUnit.NANOSECONDS);
    };
  }

  @Override
  public void watchInterrupted(String endpoint, String reason) {
    Counter.builder("holdfast.driver.watch.interruptions")
        .description("Number of watch disconnections")
        .tag("reason", reason)
        .register(Metrics.globalRegistry)
        .increment();
  }

  @Override
  public void watchResumed(String endpoint, long interruptedNanos) {
    // What counts is in the interruptions.
  }

  @Override
  public void leaseLost(long id, String reason) {
    Counter.builder("holdfast.driver.leases.lost")
        .description("Leases lost while being kept alive")
        .tag("reason", reason)
        .register(Metrics.globalRegistry)
        .increment();
  }
}
