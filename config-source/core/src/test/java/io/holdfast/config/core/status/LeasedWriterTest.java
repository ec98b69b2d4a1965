package io.holdfast.config.core.status;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.testing.FreePort;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a turn is taken after failures. */
@Tag("unit")
class LeasedWriterTest {
  @Test
  void anUrgentTurnDoesNotWaitForTheBackoff() throws InterruptedException {
    Runnable failing =
        () -> {
          throw new HoldfastException(ErrorState.NO_LEADER, "no leader");
        };
    CountDownLatch taken = new CountDownLatch(1);
    try (Connection unused = Drivers.connect("etcd://127.0.0.1:" + FreePort.next());
        LeasedWriter writer = new LeasedWriter(unused, "writer")) {
      // As many as make it skip its turns for a minute.
      CountDownLatch failed = new CountDownLatch(60);
      for (int turn = 0; turn < 60; turn++) {
        writer.hurry(failing, failure -> failed.countDown());
      }
      failed.await();
      writer.setUrgent(true);
      writer.repeat(Duration.ZERO, taken::countDown, failure -> {});
      assertTrue(taken.await(50, TimeUnit.SECONDS));
    }
  }
}
