package io.holdfast.driver.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.LeaseListener;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The store is down while locks are held, given up, waited for and asked for. */
@Tag("process")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class RealLockOutageTest {
  private static final long PATIENCE = RealLine.PATIENCE_SECONDS;

  @Test
  void holdsEndInTimeAndNobodyHangs() throws Exception {
    try (RealStore store = RealStore.borrow();
        RealLine line = new RealLine(store);
        Connection connection = Drivers.connect(store.url() + "?requestTimeout=3s");
        Locks brief = Locks.of(connection, Duration.ofSeconds(2));
        Locks others = Locks.of(connection, Duration.ofMinutes(10))) {
      BlockingQueue<LeaseListener.Reason> told = new LinkedBlockingQueue<>();
      Hold released = others.lock("jobs").acquire();
      Hold lost = brief.lock("reports").acquire();
      lost.onLost((reason, deadline) -> told.add(reason));
      CompletionStage<Hold> waiting = others.lock("jobs").acquireAsync();
      line.await("jobs/", 2);
      store.kill();
      CompletionStage<Void> release = released.releaseAsync();
      assertFalse(released.isHeld());
      release.toCompletableFuture().get(PATIENCE, TimeUnit.SECONDS);
      assertEquals(LeaseListener.Reason.EXPIRED, told.poll(PATIENCE, TimeUnit.SECONDS));
      assertFalse(lost.isHeld());
      HoldfastException unreachable =
          assertThrows(HoldfastException.class, () -> others.lock("other").acquire());
      assertEquals("08001", unreachable.state());
      assertTrue(others.lock("other").tryAcquire(Duration.ofMillis(100)).isEmpty());
      store.restart();
      // The release is retried, long before the lease would expire.
      assertTrue(waiting.toCompletableFuture().get(PATIENCE, TimeUnit.SECONDS).isHeld());
      line.await("reports/", 0);
    }
  }
}
