package io.holdfast.driver.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Locks for code that knows those of the JDK. */
@Tag("process")
@Tag("driver-features")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@SuppressWarnings("LockNotBeforeTry") // Who unlocks, and how often, is what is tested.
class RealThreadLockTest {
  private static RealStore store;
  private static RealLine line;
  private Connection connection;
  private Locks locks;
  private ExecutorService other;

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
    locks = Locks.of(connection, Duration.ofMinutes(10));
    other = Executors.newSingleThreadExecutor();
  }

  @AfterEach
  void disconnect() {
    other.shutdownNow();
    locks.close();
    connection.close();
  }

  private <T> T elsewhere(Callable<T> work) throws Exception {
    return other.submit(work).get(RealLine.PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private boolean isFreeElsewhere(Lock lock) throws Exception {
    return elsewhere(() -> lock.tryLock());
  }

  @Test
  void theThreadThatHasItMayLockAgain() throws Exception {
    Lock lock = locks.lock("x").asLock();
    lock.lock();
    lock.lockInterruptibly();
    assertTrue(lock.tryLock());
    assertTrue(locks.lock("x").asLock().tryLock(Long.MAX_VALUE, TimeUnit.DAYS));
    assertEquals(1, line.keys("x/").size());
    assertFalse(isFreeElsewhere(lock));
    assertFalse(elsewhere(() -> lock.tryLock(50, TimeUnit.MILLISECONDS)));
    ExecutionException refused =
        assertThrows(ExecutionException.class, () -> elsewhere(Executors.callable(lock::unlock)));
    assertEquals(IllegalMonitorStateException.class, refused.getCause().getClass());
    for (int depth = 0; depth < 3; depth++) {
      lock.unlock();
      assertFalse(isFreeElsewhere(lock));
    }
    lock.unlock();
    assertTrue(isFreeElsewhere(lock));
    assertThrows(IllegalMonitorStateException.class, lock::unlock);
    elsewhere(Executors.callable(lock::unlock));
    assertThrows(UnsupportedOperationException.class, lock::newCondition);
  }

  @Test
  void lockingWaitsThroughAnInterrupt() throws Exception {
    Lock lock = locks.lock("x").asLock();
    lock.lock();
    Thread[] waiting = new Thread[1];
    Future<Boolean> interrupted =
        other.submit(
            () -> {
              waiting[0] = Thread.currentThread();
              lock.lock();
              lock.unlock();
              return Thread.interrupted();
            });
    line.await("x/", 2);
    waiting[0].interrupt();
    assertEquals(2, line.keys("x/").size());
    lock.unlock();
    assertTrue(interrupted.get(RealLine.PATIENCE_SECONDS, TimeUnit.SECONDS));
  }

  @Test
  void whoLostItIsToldWhenUnlocking() {
    Lock lock = locks.lock("x").asLock();
    lock.lock();
    locks.close();
    assertEquals("KL001", assertThrows(HoldfastException.class, lock::lock).state());
    assertEquals("KL001", assertThrows(HoldfastException.class, lock::unlock).state());
    assertThrows(IllegalMonitorStateException.class, lock::unlock);
  }

  @Test
  void noThreadWaitsForItself() {
    Lock reading = locks.readWriteLock("x").readLock().asLock();
    Lock writing = locks.readWriteLock("x").writeLock().asLock();
    reading.lock();
    assertEquals("55000", assertThrows(HoldfastException.class, writing::lock).state());
    assertFalse(writing.tryLock());
    reading.unlock();
    writing.lock();
    assertThrows(HoldfastException.class, reading::lockInterruptibly);
    assertFalse(reading.tryLock());
    writing.unlock();
    reading.lock();
    reading.unlock();
  }
}
