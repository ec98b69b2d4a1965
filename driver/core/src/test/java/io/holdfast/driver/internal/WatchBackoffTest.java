package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.internal.failover.Backoff;
import io.holdfast.driver.internal.failover.Timeouts;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When ten thousand clients return that lost a store together: the timing of each, simulated. */
@Tag("simulation")
class WatchBackoffTest {
  private static final int CLIENTS = 10_000;
  private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** As the ConfigSource asks for them. */
  private static final Timeouts PAUSES =
      new Timeouts(
          0,
          0,
          0,
          TimeUnit.SECONDS.toNanos(3),
          new Backoff(TimeUnit.SECONDS.toNanos(1), TimeUnit.SECONDS.toNanos(10)));

  /** A tenth of them. */
  private static final int RETURNS_IN_WINDOW_MAX = CLIENTS / 10;

  /**
   * @param awaySeconds how long nobody answers; 0: another member does at once
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5, 60, 3600})
  void theyDoNotReturnAtOnce(int awaySeconds) {
    Random random = new Random(awaySeconds);
    long awayNanos = TimeUnit.SECONDS.toNanos(awaySeconds);
    int[] returns = new int[(int) ((awayNanos + PAUSES.backoff().maxNanos()) / WINDOW_NANOS) + 100];
    for (int client = 0; client < CLIENTS; client++) {
      int failures = 0;
      long now = PAUSES.watchPauseNanos(failures++, random);
      while (now < awayNanos) {
        now += PAUSES.watchPauseNanos(failures++, random);
      }
      returns[(int) (now / WINDOW_NANOS)]++;
    }
    for (int window = 0; window < returns.length; window++) {
      int count = returns[window];
      assertTrue(count <= RETURNS_IN_WINDOW_MAX, count + " return in window " + window);
    }
  }
}
