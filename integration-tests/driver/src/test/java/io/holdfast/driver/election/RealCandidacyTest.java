package io.holdfast.driver.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Candidates that stand for election again and again, on a real store. */
@Tag("process")
@Tag("driver-features")
class RealCandidacyTest {
  private static final AtomicInteger NAMES = new AtomicInteger();
  private static RealStore store;
  private final String name = "candidacy-" + NAMES.incrementAndGet();
  private final BlockingQueue<Term> terms = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> outcomes = new LinkedBlockingQueue<>();
  private Connection connection;
  private Election election;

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

  @BeforeEach
  void connect() {
    connection = Drivers.connect(store.url());
    election = Election.of(connection, name);
  }

  @AfterEach
  void disconnect() {
    connection.close();
  }

  private <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T item = queue.poll(30, TimeUnit.SECONDS);
    assertTrue(item != null, "nothing happened within 30 s");
    return item;
  }

  private void leadUntilTold(Term term) {
    terms.add(term);
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException told) {
      outcomes.add(term.isLeading() ? "interrupted as leader" : "told");
    }
  }

  @Test
  void aTaskIsToldOfTheLossAndRunsAgain() throws Exception {
    Candidacy candidacy = election.run("a", this::leadUntilTold);
    Term first = next(terms);
    assertTrue(candidacy.isLeading());
    RealFaults.revokeLease(store.endpoint(), election.leader().orElseThrow().keyValue().leaseId());
    assertEquals("told", next(outcomes));
    Term second = next(terms);
    assertTrue(second.fencingToken() > first.fencingToken());
    candidacy.close();
    // Closing has waited for the task, and only then was the key given up.
    assertEquals("told", outcomes.poll());
    assertEquals(Optional.empty(), election.leader());
    assertFalse(candidacy.isLeading());
    assertTrue(terms.isEmpty());
  }

  @Test
  void theNextLeaderFollowsOnlyWhenTheTaskHasReturned() throws Exception {
    CountDownLatch finish = new CountDownLatch(1);
    Candidacy candidacy =
        election.run(
            "a",
            term -> {
              terms.add(term);
              boolean finished = false;
              while (!finished) {
                try {
                  finished = finish.await(1, TimeUnit.MINUTES);
                } catch (InterruptedException told) {
                  outcomes.add("told");
                }
              }
            });
    Term term = next(terms);
    Thread closing = new Thread(candidacy::close);
    closing.start();
    assertEquals("told", next(outcomes));
    assertFalse(term.isLeading());
    assertTrue(closing.isAlive());
    assertEquals(Optional.empty(), election.campaign("b", Duration.ofSeconds(1)));
    assertEquals("a", election.leader().orElseThrow().proclamation());
    finish.countDown();
    closing.join(30_000);
    assertFalse(closing.isAlive());
    assertEquals(Optional.empty(), election.leader());
  }

  @Test
  void aTaskThatReturnsOrFailsLetsOthersLead() throws Exception {
    try (Candidacy first =
            election.run(
                "a",
                term -> {
                  outcomes.add("a");
                  throw new IllegalStateException("the task fails on purpose");
                });
        Candidacy second = election.run("b", term -> outcomes.add("b"))) {
      String one = next(outcomes);
      String other = next(outcomes);
      while (other.equals(one)) {
        other = next(outcomes);
      }
      assertFalse(first.isLeading() && second.isLeading());
    }
    outcomes.clear();
    assertEquals(null, outcomes.poll(1500, TimeUnit.MILLISECONDS));
    assertEquals(0, connection.range(KeyRange.prefix(name)).count());
  }

  @Test
  void closingTheConnectionEndsTheThread() throws Exception {
    Connection other = Drivers.connect(store.url());
    Candidacy candidacy = Election.of(other, name).run("a", this::leadUntilTold);
    next(terms);
    other.close();
    assertEquals("told", next(outcomes));
    String thread = "holdfast-election-" + name;
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (Thread.getAllStackTraces().keySet().stream()
        .anyMatch(running -> running.getName().equals(thread))) {
      assertTrue(System.nanoTime() < end, "the thread goes on");
      TimeUnit.MILLISECONDS.sleep(10);
    }
    candidacy.close();
  }

  @Test
  void aTaskMayCloseItsOwnCandidacy() throws Exception {
    BlockingQueue<Candidacy> self = new LinkedBlockingQueue<>();
    Candidacy candidacy =
        election.run(
            "a",
            term -> {
              next(self).close();
              outcomes.add("leading: " + term.isLeading());
            });
    self.add(candidacy);
    assertEquals("leading: false", next(outcomes));
    candidacy.close();
    assertEquals(Optional.empty(), election.leader());
  }
}
