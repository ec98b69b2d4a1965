package io.holdfast.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.testing.RecordingListener;
import io.holdfast.harness.RealStore;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Some versions of etcd forget a deletion when they compact at its revision, and say nothing of
 * that to a watch from there on.
 */
@Tag("process")
@Tag("etcd")
class RealForgottenDeletionTest {
  private static final String KEY = "key";
  private static final String PATIENTLY = "?requestTimeout=60s&connectTimeout=30s";

  private static RealStore store;
  private final RecordingListener listener = new RecordingListener();

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      store.close();
    }
  }

  /** Deletes the key, and has history begin there. */
  private static long deleteAndCompact(Connection connection) {
    long revision = connection.delete(KEY).revision();
    connection.compact(revision);
    return revision;
  }

  @Test
  void aWatchThatBeginsThereLearnsOfIt() {
    try (Connection connection = Drivers.connect(store.url() + PATIENTLY)) {
      connection.put(KEY, "1");
      long revision = deleteAndCompact(connection);
      connection.watch(WatchRequest.of(KeyRange.all()).fromRevision(revision), listener);
      assertEquals(List.of(), listener.nextResync().keyValues());
    }
  }

  @Test
  void aWatchThatResumesThereLearnsOfIt() throws InterruptedException {
    try (Connection connection = Drivers.connect(store.url() + PATIENTLY);
        Connection watching = Drivers.connect(store.url() + PATIENTLY + "&callbackThreads=1")) {
      connection.put(KEY, "1");
      watching.watch(WatchRequest.of(KeyRange.all()).listingFirst(), listener);
      assertEquals(1, listener.nextResync().keyValues().size());
      listener.nextConnected();
      // The watch cannot do anything until its connection has a thread again.
      Holding holding = new Holding();
      watching.watch(WatchRequest.of(KeyRange.single("another")).listingFirst(), holding);
      assertTrue(holding.held.await(30, TimeUnit.SECONDS));
      store.kill();
      store.restart();
      deleteAndCompact(connection);
      holding.gate.countDown();
      assertEquals(
          List.of("-" + KEY),
          listener.nextResync().differences().stream().map(RecordingListener::text).toList());
    }
  }

  /** Keeps a callback thread until its gate opens. */
  private static final class Holding implements WatchListener {
    private final CountDownLatch held = new CountDownLatch(1);
    private final CountDownLatch gate = new CountDownLatch(1);

    @Override
    public void onResync(WatchResync resync) {
      held.countDown();
      try {
        gate.await();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void onEvents(WatchBatch batch) {}
  }
}
