package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.testing.FreePort;
import io.holdfast.driver.testing.RecordingListener;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** What applications should not do, and dead members: told clearly, and no thread stays. */
@Tag("process")
class BadUseTest {
  private Set<Thread> before;
  private FakeStore one;
  private FakeStore two;

  @BeforeEach
  void start() throws IOException {
    before = threads();
    one = FakeStore.start();
    two = FakeStore.start();
  }

  @AfterEach
  void noThreadStays() throws Exception {
    one.close();
    two.close();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!before.containsAll(threads())) {
      assertTrue(System.nanoTime() < deadline, () -> "threads left: " + threads());
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  private static Set<Thread> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("holdfast-"))
        .collect(Collectors.toSet());
  }

  @Test
  void aClosedConnectionRefusesEverything() {
    Connection connection = Drivers.connect("etcd://" + one.endpoint());
    connection.get("a");
    connection.close();
    connection.close();
    List<Executable> uses =
        List.of(
            () -> connection.get("a"),
            () -> connection.put("a", "1"),
            () -> connection.delete("a"),
            () -> connection.delete(DeleteRequest.of(KeyRange.all())),
            () -> connection.range(KeyRange.all()),
            () -> connection.stream(RangeRequest.of(KeyRange.all())).count(),
            () -> connection.txn(TxnRequest.of(RangeRequest.of(KeyRange.all()))),
            () -> connection.inTransaction(transaction -> transaction.get(Bytes.utf8("a"))),
            () -> connection.watch(WatchRequest.of(KeyRange.all()), new RecordingListener()),
            () -> connection.lease(Duration.ofSeconds(5), (reason, deadline) -> {}),
            () -> connection.compact(1),
            () -> connection.unwrap(Administration.class).members().list());
    for (Executable use : uses) {
      assertEquals("08003", assertThrows(HoldfastException.class, use).state());
    }
    CompletableFuture<?> late = connection.async().get("a").toCompletableFuture();
    HoldfastException refused =
        (HoldfastException) assertThrows(CompletionException.class, late::join).getCause();
    assertEquals("08003", refused.state());
  }

  @Test
  void anInterruptEndsTheWaitOnly() throws Exception {
    CountDownLatch arrived = new CountDownLatch(1);
    one.onPut = (request, answer) -> arrived.countDown();
    try (Connection connection = Drivers.connect("etcd://" + one.endpoint())) {
      Thread waiting = Thread.currentThread();
      CompletableFuture<Void> interrupting =
          CompletableFuture.runAsync(
              () -> {
                try {
                  arrived.await();
                } catch (InterruptedException unexpected) {
                  throw new CompletionException(unexpected);
                }
                waiting.interrupt();
              });
      HoldfastException ended =
          assertThrows(HoldfastException.class, () -> connection.put("a", "1"));
      assertTrue(Thread.interrupted(), "the thread still has to know");
      assertEquals("57014", ended.state());
      assertTrue(ended.outcomeUnknown());
      interrupting.join();
      assertTrue(connection.get("a").isEmpty());
    }
  }

  /** The member never answers: an answer that is there before the wait begins would be returned. */
  @Test
  void aThreadThatIsInterruptedAlreadyDoesNotWait() {
    one.onRange = (request, answer) -> {};
    try (Connection connection = Drivers.connect("etcd://" + one.endpoint())) {
      Thread.currentThread().interrupt();
      HoldfastException ended = assertThrows(HoldfastException.class, () -> connection.get("a"));
      assertTrue(Thread.interrupted(), "the thread still has to know");
      assertInstanceOf(InterruptedException.class, ended.getCause());
    }
  }

  @Test
  void halfOfTheMembersAreEnough() throws Exception {
    String dead = "127.0.0.1:" + FreePort.next() + ",127.0.0.1:" + FreePort.next();
    try (Connection connection =
        Drivers.connect("etcd://" + dead + "," + one.endpoint() + "," + two.endpoint())) {
      for (int request = 0; request < 100; request++) {
        connection.put("a", "1");
      }
      assertEquals(100, one.puts.get() + two.puts.get());
      assertTrue(Math.min(one.puts.get(), two.puts.get()) >= 40, "one has most of it");
    }
  }

  /** A listener that never comes back has ten seconds after the end of its connection. */
  @Test
  void aCallbackThatBlocksForeverHoldsNobodyElseUp() throws Exception {
    CountDownLatch never = new CountDownLatch(1);
    CountDownLatch blocked = new CountDownLatch(1);
    CountDownLatch ended = new CountDownLatch(1);
    CountDownLatch added = new CountDownLatch(1);
    one.readsWaitFor(added);
    Connection connection = Drivers.connect("etcd://" + one.endpoint());
    connection
        .async()
        .get("a")
        .thenAccept(
            found -> {
              blocked.countDown();
              try {
                never.await();
              } catch (InterruptedException expected) {
                ended.countDown();
              }
            });
    added.countDown();
    assertTrue(blocked.await(30, TimeUnit.SECONDS));
    for (int request = 0; request < 20; request++) {
      connection.async().get("a").toCompletableFuture().get(30, TimeUnit.SECONDS);
    }
    connection.close();
    assertTrue(ended.await(30, TimeUnit.SECONDS), "it still waits");
  }

  @Test
  void aListenerThatThrowsEndsItsWatchAlone() throws Exception {
    try (Connection connection = Drivers.connect("etcd://" + one.endpoint())) {
      CompletableFuture<Throwable> cause = new CompletableFuture<>();
      connection.watch(
          WatchRequest.of(KeyRange.all()),
          new WatchListener() {
            @Override
            public void onEvents(WatchBatch batch) {}

            @Override
            public void onResync(WatchResync resync) {}

            @Override
            public void onConnected(String endpoint) {
              throw new IllegalStateException("mine");
            }

            @Override
            public void onClosed(Optional<Throwable> reason) {
              cause.complete(reason.orElse(null));
            }
          });
      one.nextWatch().created(1);
      assertEquals("mine", cause.get(30, TimeUnit.SECONDS).getMessage());
      assertTrue(connection.get("a").isEmpty());
    }
  }
}
