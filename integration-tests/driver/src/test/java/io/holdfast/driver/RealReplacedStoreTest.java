package io.holdfast.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.testing.RecordingListener;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A real store that is stopped, loses its data and starts again where it stood. It has the ids that
 * it had before.
 */
@Tag("process")
@Tag("etcd")
class RealReplacedStoreTest {
  private final RecordingListener listener = new RecordingListener();
  private RealStore store;
  private Connection connection;

  @BeforeEach
  void start() {
    store = RealStore.borrow();
    connection = Drivers.connect(store.url() + "/ns");
  }

  @AfterEach
  void stop() {
    if (store != null) {
      connection.close();
      store.close();
    }
  }

  /** Replaces the store and writes to the new one, all while the watch does not look. */
  private void replaceUnseen(Runnable writes) {
    BlockingQueue<String> gate = new LinkedBlockingQueue<>();
    connection.watch(
        WatchRequest.of(KeyRange.all()).listingFirst(),
        new WatchListener() {
          @Override
          public void onEvents(WatchBatch batch) {
            listener.onEvents(batch);
          }

          @Override
          public void onResync(WatchResync resync) {
            listener.onResync(resync);
          }

          @Override
          public void onConnected(String endpoint) {
            listener.onConnected(endpoint);
          }

          @Override
          public void onDisconnected(HoldfastException cause) {
            try {
              gate.poll(60, TimeUnit.SECONDS);
            } catch (InterruptedException interrupted) {
              Thread.currentThread().interrupt();
            }
          }
        });
    assertTrue(listener.nextResync().initial());
    listener.nextConnected();
    store.kill();
    store.replace();
    writes.run();
    gate.add("go");
  }

  private void assertReplaced(String... differences) {
    WatchResync resync = listener.nextResync();
    assertTrue(resync.storeReplaced());
    assertFalse(resync.initial());
    assertEquals(
        List.of(differences), resync.differences().stream().map(RecordingListener::text).toList());
    connection.put("after", "1");
    assertEquals(List.of("after=1"), listener.nextEvents(1));
  }

  @Test
  void anotherValueAtTheSameRevisionIsNoticed() {
    connection.put("a", "old");
    replaceUnseen(() -> connection.put("a", "new"));
    assertReplaced("a=new");
  }

  @Test
  void aStoreWithFewerRevisionsIsNoticed() {
    for (int value = 0; value < 10; value++) {
      connection.put("a", "old" + value);
    }
    replaceUnseen(() -> connection.put("b", "new"));
    assertReplaced("b=new", "-a");
  }

  @Test
  void aStoreThatHasPassedTheOldRevisionIsNoticed() {
    connection.put("a", "old");
    replaceUnseen(
        () -> {
          for (int value = 0; value < 10; value++) {
            connection.put("b", "new" + value);
          }
        });
    assertReplaced("b=new9", "-a");
  }

  @Test
  void aLeaseOfTheOldStoreIsLostAtOnce() throws Exception {
    BlockingQueue<LeaseListener.Reason> lost = new LinkedBlockingQueue<>();
    connection.lease(Duration.ofSeconds(24), (reason, deadline) -> lost.add(reason));
    store.kill();
    store.replace();
    assertEquals(LeaseListener.Reason.REVOKED, lost.poll(60, TimeUnit.SECONDS));
  }
}
