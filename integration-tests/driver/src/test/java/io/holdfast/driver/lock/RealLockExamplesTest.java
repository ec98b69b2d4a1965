package io.holdfast.driver.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The examples of the manual. */
@Tag("process")
@Tag("driver-features")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class RealLockExamplesTest {
  private static RealStore store;
  private static Connection connection;

  private int reports;

  @BeforeAll
  static void connect() {
    store = RealStore.borrow();
    connection = Drivers.connect(store.url());
  }

  @AfterAll
  static void disconnect() {
    if (store != null) {
      connection.close();
      store.close();
    }
  }

  private void writeReport() {
    reports++;
  }

  @Test
  void report() throws Exception {
    try (Locks locks = Locks.of(connection);
        Hold hold = locks.lock("reports/daily").acquire()) {
      writeReport();
    }
    assertEquals(1, reports);
  }

  @Test
  void ways() throws Exception {
    Locks locks = Locks.of(connection);
    // example
    StoreLock lock = locks.lock("reports/daily");
    Optional<Hold> atOnce = lock.tryAcquire();
    Optional<Hold> soon = lock.tryAcquire(Duration.ofSeconds(1));
    CompletionStage<Hold> later = lock.acquireAsync();
    // end
    assertEquals(Optional.empty(), soon);
    atOnce.orElseThrow().close();
    later.toCompletableFuture().get(30, TimeUnit.SECONDS);
    locks.close();
  }

  @Test
  void guard() throws Exception {
    Locks locks = Locks.of(connection);
    // example
    try (Hold hold = locks.lock("reports/daily").acquire()) {
      TxnRequest write =
          TxnRequest.when(hold.guard()).then(PutRequest.of("reports/state", "written"));
      if (!connection.txn(write).succeeded()) {
        throw new IllegalStateException("the lock was lost");
      }
    }
    // end
    assertEquals("written", connection.get("reports/state").orElseThrow().value().asUtf8());
    locks.close();
  }

  @Test
  void existingCode() {
    Locks locks = Locks.of(connection);
    Lock lock = locks.lock("reports/daily").asLock();
    lock.lock();
    try {
      writeReport();
    } finally {
      lock.unlock();
    }
    assertEquals(1, reports);
    locks.close();
  }
}
