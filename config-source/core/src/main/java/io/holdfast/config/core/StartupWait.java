package io.holdfast.config.core;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.driver.Connection;
import io.holdfast.driver.shared.internal.StoreProgress;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits for the first values of a starting application, and longer if the store is only busy. */
record StartupWait(Connection connection, SourceSettings settings) {
  private static final System.Logger LOG = Loggers.named(Loggers.STARTUP_WAIT);
  private static final long CHECK_MILLIS = 500;

  /**
   * Waits for the latch that signals the store's first values. Returns the milliseconds waited if
   * it times out, or empty if the values arrived in time.
   *
   * @param mayExtend whether to wait beyond the startup timeout for a busy store; false if there
   *     are cached values, or if the store has refused the application
   */
  Optional<Long> until(CountDownLatch latch, BooleanSupplier mayExtend)
      throws InterruptedException {
    long usualMillis = settings.startupTimeout().toMillis();
    long busyMillis = settings.busyTimeout().toMillis();
    StoreProgress store = connection.unwrap(StoreProgress.class);
    long waitedMillis = 0;
    long stepMillis = usualMillis;
    while (!latch.await(stepMillis, TimeUnit.MILLISECONDS)) {
      waitedMillis += stepMillis;
      stepMillis = Math.min(CHECK_MILLIS, busyMillis - waitedMillis);
      if (stepMillis <= 0 || !mayExtend.getAsBoolean() || !store.showsProgress()) {
        return Optional.of(waitedMillis);
      }
      if (waitedMillis == usualMillis) {
        LOG.log(
            System.Logger.Level.WARNING,
            "the configuration store at {0} is busy; startup waits up to {1} s for it ({2})",
            String.join(", ", connection.endpoints()),
            Long.toString(settings.busyTimeout().toSeconds()),
            ConfigSetting.BUSY_TIMEOUT.key());
      }
    }
    return Optional.empty();
  }
}
