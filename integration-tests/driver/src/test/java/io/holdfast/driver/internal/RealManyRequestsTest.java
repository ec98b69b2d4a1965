package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.harness.RealStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A connection is good for any number of requests, though its transport is not, on an etcd. */
@Tag("process")
@Tag("driver-features")
class RealManyRequestsTest {
  private static final int THREADS = 4;
  private static final int WRITES = 8_000;

  @Test
  void noWriteIsLostOnTheWay() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try (RealStore store = RealStore.borrow();
        Connection connection = Drivers.connect(store.url())) {
      List<Future<Long>> writers = new ArrayList<>();
      for (int thread = 0; thread < THREADS; thread++) {
        String key = "key" + thread;
        writers.add(
            threads.submit(
                () -> {
                  for (int i = 0; i < WRITES; i++) {
                    connection.put(key, "value" + i);
                  }
                  return connection.get(key).orElseThrow().version();
                }));
      }
      for (Future<Long> writer : writers) {
        assertEquals(WRITES, writer.get());
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
