package io.holdfast.driver.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.Watch;
import io.holdfast.driver.testing.Callbacks;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Campaigns, terms and observers of one election on a real store. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
class RealElectionTest {
  private static final AtomicInteger NAMES = new AtomicInteger();
  private static RealStore store;
  private final String name = "election-" + NAMES.incrementAndGet();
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

  /** The candidates' keys, the oldest first: its owner leads. */
  private List<KeyValue> candidates() {
    return connection
        .range(
            RangeRequest.of(KeyRange.prefix(name + "/"))
                .sortBy(RangeRequest.SortTarget.CREATE_REVISION, RangeRequest.SortOrder.ASCENDING))
        .keyValues();
  }

  private void awaitCandidates(int count) throws InterruptedException {
    awaitUntil(() -> candidates().size() == count);
  }

  private static void awaitUntil(BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < end, "waited for 30 s");
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }

  private static <T> T soon(CompletableFuture<T> answer) throws Exception {
    return answer.get(30, TimeUnit.SECONDS);
  }

  @Test
  void candidatesLeadInTheOrderOfTheirKeys() throws Exception {
    Term first = election.campaign("a");
    CompletableFuture<Term> second = election.campaignAsync("b");
    awaitCandidates(2);
    CompletableFuture<Term> third = election.campaignAsync("c");
    awaitCandidates(3);
    assertTrue(first.isLeading());
    assertFalse(second.isDone() || third.isDone());
    assertEquals("a", election.leader().orElseThrow().proclamation());
    first.close();
    assertFalse(first.isLeading());
    Term next = soon(second);
    assertTrue(next.fencingToken() > first.fencingToken());
    assertEquals(next.fencingToken(), election.leader().orElseThrow().fencingToken());
    assertFalse(third.isDone());
    soon(next.resign().toCompletableFuture());
    soon(third).close();
    assertEquals(Optional.empty(), election.leader());
    assertEquals(Term.End.RESIGNED, soon(next.ended().toCompletableFuture()));
  }

  @Test
  void aPlaceGivenUpInTheMiddleWakesNobodyToLead() throws Exception {
    try (Term first = election.campaign("a")) {
      CompletableFuture<Term> second = election.campaignAsync("b");
      awaitCandidates(2);
      CompletableFuture<Term> third = election.campaignAsync("c");
      awaitCandidates(3);
      second.cancel(false);
      awaitCandidates(2);
      assertEquals(Optional.empty(), election.campaign("d", Duration.ofMillis(300)));
      awaitCandidates(2);
      assertTrue(first.isLeading());
      assertFalse(third.isDone());
      first.close();
      soon(third).close();
    }
  }

  @Test
  void onlyTheNextCandidateIsWoken() throws Exception {
    AtomicInteger answers = new AtomicInteger();
    Connection counted = RealFaults.losingAnswers(connection, () -> answers.incrementAndGet() < 0);
    Term first = election.campaign("a");
    CompletableFuture<Term> second = election.campaignAsync("b");
    awaitCandidates(2);
    CompletableFuture<Term> third = Election.of(counted, name).campaignAsync("c");
    awaitUntil(() -> answers.get() == 2);
    first.close();
    Term next = soon(second);
    // Whatever the third one were told of the first one's end would be told by now.
    connection.get(name);
    assertEquals(2, answers.get());
    next.close();
    soon(third).close();
    assertEquals(3, answers.get());
  }

  @Test
  void anInterruptedCandidateIsWithdrawn() throws Exception {
    try (Term first = election.campaign("a")) {
      CompletableFuture<String> outcome = new CompletableFuture<>();
      Thread waiting =
          new Thread(
              () -> {
                try {
                  election.campaign("b");
                  outcome.complete("won");
                } catch (InterruptedException interrupted) {
                  outcome.complete("interrupted");
                }
              });
      waiting.start();
      awaitCandidates(2);
      waiting.interrupt();
      assertEquals("interrupted", soon(outcome));
      awaitCandidates(1);
      assertTrue(first.isLeading());
    }
  }

  @Test
  void observersSeeEachLeaderAndEachProclamation() throws Exception {
    BlockingQueue<Optional<String>> seen = new LinkedBlockingQueue<>();
    Watch observation = election.observe(leader -> seen.add(leader.map(Leader::proclamation)));
    assertEquals(Optional.empty(), seen.poll(30, TimeUnit.SECONDS));
    Term first = election.campaign("a");
    first.proclaim("a2");
    CompletableFuture<Term> second = election.campaignAsync("b");
    awaitCandidates(2);
    first.close();
    soon(second).close();
    for (Optional<String> expected :
        List.of(Optional.of("a"), Optional.of("a2"), Optional.of("b"), Optional.<String>empty())) {
      assertEquals(expected, seen.poll(30, TimeUnit.SECONDS));
    }
    observation.close();
    election.campaign("unseen").close();
    assertEquals(null, seen.poll(100, TimeUnit.MILLISECONDS));
  }

  @Test
  void aLeaderWhoseSessionDiedIsToldAndCanWriteNoMore() throws Exception {
    Term term = election.withTtl(Duration.ofMinutes(10)).campaign("a");
    TxnRequest guarded =
        TxnRequest.when(term.guard()).then(PutRequest.of(name, "" + term.fencingToken()));
    assertTrue(connection.txn(guarded).succeeded());
    CompletableFuture<Term> second = election.campaignAsync("b");
    awaitCandidates(2);
    RealFaults.revokeLease(store.endpoint(), candidates().get(0).leaseId());
    // Renewals are minutes apart: this has to come from the key.
    assertEquals(Term.End.REMOVED, soon(term.ended().toCompletableFuture()));
    assertFalse(term.isLeading());
    assertFalse(connection.txn(guarded).succeeded());
    HoldfastException late = assertThrows(HoldfastException.class, () -> term.proclaim("still a"));
    assertEquals(ErrorState.LEASE_LOST, late.errorState());
    Term next = soon(second);
    term.close();
    assertTrue(next.isLeading());
    next.close();
  }

  @Test
  void aLeaseLostInTheQueueCostsThePlaceOnly() throws Exception {
    Term first = election.campaign("a");
    CompletableFuture<Term> second = election.withTtl(Duration.ofSeconds(1)).campaignAsync("b");
    awaitCandidates(2);
    long lost = election.leader().orElseThrow().fencingToken();
    KeyValue place =
        candidates().stream()
            .filter(found -> found.createRevision() > lost)
            .findAny()
            .orElseThrow();
    RealFaults.revokeLease(store.endpoint(), place.leaseId());
    awaitUntil(
        () ->
            candidates().stream()
                .anyMatch(found -> found.createRevision() > place.createRevision()));
    assertFalse(second.isDone());
    first.close();
    assertTrue(soon(second).fencingToken() > place.createRevision());
    second.join().close();
  }

  @Test
  void aKeyWhoseAnswerWasLostIsTakenUp() throws Exception {
    AtomicInteger answers = new AtomicInteger();
    Connection faulty = RealFaults.losingAnswers(connection, () -> answers.getAndIncrement() < 2);
    Term term = Election.of(faulty, name).campaign("a");
    assertEquals(1, candidates().size());
    assertEquals(candidates().get(0).createRevision(), term.fencingToken());
    assertTrue(answers.get() > 2);
    assertTrue(connection.txn(TxnRequest.when(term.guard())).succeeded());
    term.close();
    assertEquals(List.of(), candidates());
  }

  @Test
  void aClosedConnectionEndsTermsAndCampaigns() throws Exception {
    Connection other = Drivers.connect(store.url());
    Election there = Election.of(other, name);
    Term term = there.campaign("a");
    CompletableFuture<Term> second = there.campaignAsync("b");
    awaitCandidates(2);
    other.close();
    assertFalse(term.isLeading());
    assertEquals(Term.End.EXPIRED, soon(term.ended().toCompletableFuture()));
    ExecutionException failed = assertThrows(ExecutionException.class, () -> soon(second));
    assertEquals(
        ErrorState.CONNECTION_CLOSED, ((HoldfastException) failed.getCause()).errorState());
  }

  @Test
  void blockingIsRefusedInCallbacks() throws Exception {
    Term term = election.campaign("a");
    Object outcome =
        Callbacks.run(
            connection,
            () -> {
              try {
                return election.campaign("b", Duration.ofSeconds(1));
              } catch (HoldfastException | InterruptedException refused) {
                return refused;
              }
            });
    assertEquals(ErrorState.BLOCKING_IN_CALLBACK, ((HoldfastException) outcome).errorState());
    term.close();
    assertThrows(HoldfastException.class, () -> Election.of(connection, ""));
    assertThrows(HoldfastException.class, () -> election.withTtl(Duration.ZERO));
  }
}
