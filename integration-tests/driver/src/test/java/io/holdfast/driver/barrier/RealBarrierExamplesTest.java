package io.holdfast.driver.barrier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's examples of barriers. */
@Tag("process")
@Tag("driver-features")
class RealBarrierExamplesTest {
  private static RealStore store;
  private static Connection connection;
  private final AtomicInteger parts = new AtomicInteger();

  @BeforeAll
  static void start() {
    store = RealStore.borrow();
    connection = Drivers.connect(store.url());
  }

  @AfterAll
  static void stop() {
    if (store != null) {
      connection.close();
      store.close();
    }
  }

  private void loadMyPart() {
    parts.incrementAndGet();
  }

  private boolean together() throws Exception {
    DoubleBarrier barrier = DoubleBarrier.of(connection, "import/2026-12", 4);
    try (Stay stay = barrier.enter(Duration.ofMinutes(5))) {
      loadMyPart();
      boolean complete = stay.leave(Duration.ofHours(1));
      return complete;
    }
  }

  @Test
  void doubleBarrier() throws Exception {
    ExecutorService processes = Executors.newFixedThreadPool(4);
    try {
      Callable<Boolean> process = this::together;
      for (Future<Boolean> one : processes.invokeAll(List.of(process, process, process, process))) {
        assertTrue(one.get(60, TimeUnit.SECONDS));
      }
      assertEquals(4, parts.get());
    } finally {
      processes.shutdownNow();
    }
  }
}
