package io.holdfast.driver.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.testing.TalkingProcess;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leaders whose process stands still, and leaders without a store. */
@Tag("process")
class RealOutageTest {
  private RealStore store;
  private Connection connection;

  @BeforeEach
  void start() {
    store = RealStore.borrow();
    connection = Drivers.connect(store.url());
  }

  @AfterEach
  void stop() {
    if (store != null) {
      connection.close();
      store.close();
    }
  }

  @Test
  void aLeaderPausedForLongerThanItsLeaseLeadsNoMore() throws Exception {
    // On a busy machine, a new JVM needs more than the default timeout for its first request.
    String url = store.url() + "?requestTimeout=60s";
    try (TalkingProcess paused =
        TalkingProcess.startClass(RealPausedLeader.class.getName(), url, "jobs")) {
      String first = paused.line();
      assertTrue(first.startsWith("leads "), first);
      CompletableFuture<Term> waiting = Election.of(connection, "jobs").campaignAsync("next");
      paused.pause();
      // The lease may end sooner than the pause that the process waits for.
      TimeUnit.NANOSECONDS.sleep(RealPausedLeader.STOOD_STILL_NANOS * 3 / 2);
      Term next = waiting.get(30, TimeUnit.SECONDS);
      assertTrue(next.fencingToken() > Long.parseLong(first.substring("leads ".length())));
      paused.resume();
      assertEquals("believes false", paused.line());
      assertEquals("writes false", paused.line());
      assertEquals("told EXPIRED", paused.line());
      assertTrue(next.isLeading());
      next.close();
    }
  }

  @Test
  void resigningWithoutAStoreEndsTheTermHereAndLaterThere() throws Exception {
    Election election = Election.of(connection, "jobs").withTtl(Duration.ofSeconds(2));
    Term term = election.campaign("a");
    CompletableFuture<Term> second = election.campaignAsync("b");
    while (connection.range(KeyRange.prefix("jobs/")).count() < 2) {
      TimeUnit.MILLISECONDS.sleep(5);
    }
    store.kill();
    term.close();
    assertFalse(term.isLeading());
    // On a slow machine the lease may have run out before.
    assertNotEquals(Term.End.REMOVED, term.ended().toCompletableFuture().get(30, TimeUnit.SECONDS));
    try (Connection impatient = Drivers.connect(store.url() + "?requestTimeout=500ms")) {
      HoldfastException unreachable =
          assertThrows(HoldfastException.class, () -> Election.of(impatient, "jobs").campaign("c"));
      assertEquals(ErrorState.CONNECTION_FAILED, unreachable.errorState());
    }
    store.restart();
    Term next = second.get(30, TimeUnit.SECONDS);
    assertTrue(next.fencingToken() > term.fencingToken());
    next.close();
  }

  @Test
  void aCandidacyOutlivesAnOutageLongerThanItsLease() throws Exception {
    BlockingQueue<Term> terms = new LinkedBlockingQueue<>();
    BlockingQueue<Term.End> ends = new LinkedBlockingQueue<>();
    Candidacy candidacy =
        Election.of(connection, "jobs")
            .withTtl(Duration.ofSeconds(2))
            .run(
                "a",
                term -> {
                  terms.add(term);
                  try {
                    new CountDownLatch(1).await();
                  } finally {
                    ends.add(term.ended().toCompletableFuture().join());
                  }
                });
    Term first = terms.poll(60, TimeUnit.SECONDS);
    store.kill();
    assertEquals(Term.End.EXPIRED, ends.poll(60, TimeUnit.SECONDS));
    assertFalse(first.isLeading() || candidacy.isLeading());
    store.restart();
    assertTrue(terms.poll(60, TimeUnit.SECONDS).fencingToken() > first.fencingToken());
    candidacy.close();
  }
}
