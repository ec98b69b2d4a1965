package io.holdfast.driver.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Readers and writers, and semaphores. */
@Tag("process")
@Tag("driver-features")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class RealSharedLockTest {
  private static RealStore store;
  private static RealLine line;
  private Connection connection;
  private Locks locks;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
    line = new RealLine(store);
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      line.close();
      store.close();
    }
  }

  @BeforeEach
  void connect() {
    connection = Drivers.connect(store.url());
    connection.delete(DeleteRequest.of(KeyRange.all()));
    locks = Locks.of(connection, Duration.ofMinutes(10));
  }

  @AfterEach
  void disconnect() {
    locks.close();
    connection.close();
  }

  private static CompletableFuture<Hold> ask(Acquirable wanted, int lineLength) {
    CompletableFuture<Hold> asked = wanted.acquireAsync().toCompletableFuture();
    line.await("x/", lineLength);
    return asked;
  }

  private static Hold soon(CompletableFuture<Hold> waiting) throws Exception {
    return waiting.get(RealLine.PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void readersWaitForWritersBeforeThemOnly() throws Exception {
    StoreReadWriteLock pair = locks.readWriteLock("x");
    Hold firstReader = soon(ask(pair.readLock(), 1));
    Hold secondReader = soon(ask(pair.readLock(), 2));
    CompletableFuture<Hold> writer = ask(pair.writeLock(), 3);
    CompletableFuture<Hold> lateReader = ask(pair.readLock(), 4);
    CompletableFuture<Hold> lateWriter = ask(pair.writeLock(), 5);
    assertTrue(pair.readLock().tryAcquire().isEmpty());
    secondReader.close();
    assertFalse(writer.isDone());
    firstReader.close();
    Hold writing = soon(writer);
    assertFalse(lateReader.isDone());
    writing.close();
    Hold reading = soon(lateReader);
    assertFalse(lateWriter.isDone());
    reading.close();
    soon(lateWriter).close();
    assertTrue(writing.fencingToken() > firstReader.fencingToken());
  }

  @Test
  void aWriterThatGivesUpLetsTheReadersBehindItIn() throws Exception {
    StoreReadWriteLock pair = locks.readWriteLock("x");
    Hold reader = soon(ask(pair.readLock(), 1));
    CompletableFuture<Hold> writer = ask(pair.writeLock(), 2);
    CompletableFuture<Hold> late = ask(pair.readLock(), 3);
    writer.cancel(false);
    soon(late).close();
    assertTrue(reader.isHeld());
  }

  @Test
  void theKeysAreThoseOfTheRecipe() throws Exception {
    try (Lease session = connection.lease(Duration.ofSeconds(60), (reason, deadline) -> {})) {
      connection.put(PutRequest.of("x/read/1700000000000", "").withLease(session.id()));
      locks.readWriteLock("x").readLock().tryAcquire().orElseThrow().close();
      assertTrue(locks.readWriteLock("x").writeLock().tryAcquire().isEmpty());
      connection.delete("x/read/1700000000000");
      connection.put(PutRequest.of("x/write/1700000000001", "").withLease(session.id()));
      assertTrue(locks.readWriteLock("x").readLock().tryAcquire().isEmpty());
    }
    locks.readWriteLock("x").readLock().acquire();
    locks.readWriteLock("y").writeLock().acquire();
    assertTrue(line.keys("x").get(0).key().asUtf8().startsWith("x/read/"));
    assertTrue(line.keys("y").get(0).key().asUtf8().startsWith("y/write/"));
  }

  @Test
  void aSemaphoreNeverHasMoreThanItsPermits() throws Exception {
    StoreSemaphore semaphore = locks.semaphore("x", 2);
    assertEquals(2, semaphore.permits());
    List<CompletableFuture<Hold>> asked = new ArrayList<>();
    for (int index = 1; index <= 5; index++) {
      asked.add(ask(semaphore, index));
    }
    Hold first = soon(asked.get(0));
    Hold second = soon(asked.get(1));
    assertTrue(semaphore.tryAcquire().isEmpty());
    assertEquals(2, line.keys("x/semaphore/2/holding/").size());
    assertEquals(3, line.keys("x/semaphore/2/waiting/").size());
    // Whoever holds longest must not keep the others waiting.
    second.close();
    Hold third = soon(asked.get(2));
    assertFalse(asked.get(3).isDone());
    line.revoke(connection.get(third.guard().range().key()).orElseThrow().leaseId());
    Hold fourth = soon(asked.get(3));
    first.close();
    Hold fifth = soon(asked.get(4));
    assertTrue(fifth.fencingToken() > fourth.fencingToken());
    assertTrue(fourth.isHeld() && fifth.isHeld());
    assertEquals(2, line.keys("x/").size());
  }

  @Test
  void anotherNumberOfPermitsIsRefusedWhileTheSemaphoreIsInUse() throws Exception {
    Hold hold = locks.semaphore("x", 3).acquire();
    for (int other : List.of(1, 2, 4, 30)) {
      HoldfastException refused =
          assertThrows(HoldfastException.class, () -> locks.semaphore("x", other).acquire());
      assertEquals("55000", refused.state());
      assertTrue(refused.getMessage().contains("3 permits, not " + other), refused.getMessage());
    }
    assertThrows(HoldfastException.class, () -> locks.semaphore("x", 4).tryAcquire());
    CompletionException refused =
        assertThrows(
            CompletionException.class,
            () -> locks.semaphore("x", 4).acquireAsync().toCompletableFuture().join());
    assertEquals("55000", ((HoldfastException) refused.getCause()).state());
    line.await("x/", 1);
    hold.close();
    locks.semaphore("x", 30).acquire().close();
  }
}
