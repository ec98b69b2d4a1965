package io.holdfast.driver.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.HoldfastException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class InMemoryLocksTest {
  private final Locks locks = Locks.inMemory();

  @Test
  void waitersAreServedInOrderUnlessTheyLeave() throws InterruptedException {
    Hold first = locks.lock("a").acquire();
    assertTrue(locks.lock("b").tryAcquire().isPresent());
    assertEquals(Optional.empty(), locks.lock("a").tryAcquire());
    assertEquals(Optional.empty(), locks.lock("a").tryAcquire(Duration.ofMillis(1)));
    CompletableFuture<Hold> second = locks.lock("a").acquireAsync().toCompletableFuture();
    CompletableFuture<Hold> third = locks.lock("a").acquireAsync().toCompletableFuture();
    first.close();
    assertFalse(first.isHeld() || third.isDone());
    assertTrue(second.getNow(first).fencingToken() > first.fencingToken());
    locks.close();
    assertTrue(third.isCompletedExceptionally());
    assertThrows(HoldfastException.class, () -> locks.lock("c").tryAcquire());
  }

  @Test
  void readersAndPermitsAreShared() throws InterruptedException {
    StoreReadWriteLock pair = locks.readWriteLock("a");
    pair.readLock().acquire();
    assertTrue(pair.readLock().tryAcquire().isPresent());
    assertEquals(Optional.empty(), pair.writeLock().tryAcquire());
    StoreSemaphore two = locks.semaphore("b", 2);
    two.acquire();
    assertTrue(two.tryAcquire().isPresent());
    assertEquals(Optional.empty(), two.tryAcquire());
    assertThrows(HoldfastException.class, () -> locks.semaphore("b", 3).tryAcquire());
  }

  @Test
  void aThreadCanReenter() {
    Lock lock = locks.lock("a").asLock();
    assertTrue(lock.tryLock());
    assertTrue(lock.tryLock());
    lock.unlock();
    assertEquals(Optional.empty(), locks.lock("a").tryAcquire());
    lock.unlock();
    assertTrue(locks.lock("a").tryAcquire().isPresent());
  }
}
