package io.holdfast.driver.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.Watch;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.discovery.ServiceInstance;
import io.holdfast.driver.discovery.ServiceList;
import io.holdfast.driver.discovery.Services;
import io.holdfast.driver.election.Election;
import io.holdfast.driver.election.Leader;
import io.holdfast.driver.election.LeaderListener;
import io.holdfast.driver.election.Term;
import io.holdfast.driver.lock.Hold;
import io.holdfast.driver.lock.Locks;
import io.holdfast.driver.shared.internal.ManualLeaderListener;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What locks, elections and service lists have to withstand in a long-running application. */
@Tag("process")
@Tag("driver-features")
@Timeout(180)
class RealRecipesTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private RealStore store;
  private Connection connection;

  @BeforeEach
  void start() {
    store = RealStore.borrow();
    connection = connect("root");
  }

  @AfterEach
  void stop() {
    if (store != null) {
      connection.close();
      store.close();
    }
  }

  private Connection connect(String user) {
    Properties properties = new Properties();
    properties.putAll(Map.of("user", user, "password", "secret", "requestTimeout", "60s"));
    return Drivers.connect(store.url(), properties);
  }

  @Test
  void callsAreSpreadAgainAfterEachInstanceHasFailedOnce() throws Exception {
    connection.txn(TxnRequest.of(instance("a"), instance("b"), instance("c")));
    ServiceList list = Services.of(connection).list("shop");
    assertTrue(list.awaitListing(LONG));
    list.instances().forEach(list::reportFailure);
    await(() -> Stream.generate(list::leastRecentlyFailed).limit(3).distinct().count() == 3);
  }

  @Test
  void onlyCandidatesCount() throws Exception {
    Election election = Election.of(connection, "sender");
    Term first = election.campaign("first");
    for (int run = 0; run < 10; run++) {
      connection.put("sender/" + run, "done");
    }
    connection.put("sender/last-run", "today");
    Election.of(connection, "sender/nested").campaign("nested");
    assertEquals(Optional.empty(), election.campaign("early", Duration.ZERO));
    first.close();
    await(() -> election.leader().isEmpty());
    assertTrue(election.campaign("second", LONG).isPresent());
    CompletableFuture<Optional<Leader>> observed = new CompletableFuture<>();
    election.observe(observed::complete);
    assertEquals("second", observed.get().orElseThrow().proclamation());
    assertEquals(observed.get(), election.leader());
  }

  @Test
  void aLeasedKeyWithAnyNameIsAContender() throws Exception {
    Election election = Election.of(connection, "jobs");
    Lease lease = connection.lease(LONG, (reason, deadline) -> {});
    connection.put(PutRequest.of("jobs/host-7", "first").withLease(lease.id()));
    connection.put(PutRequest.of("jobs/eu/host-8", "second").withLease(lease.id()));
    assertEquals(Optional.empty(), election.campaign("me", Duration.ZERO));
    assertEquals(Optional.empty(), Locks.of(connection).lock("jobs").tryAcquire(Duration.ZERO));
    assertEquals("first", election.leader().orElseThrow().proclamation());
    CompletableFuture<Term> won = election.campaignAsync("me");
    connection.delete("jobs/host-7");
    assertEquals("second", election.leader().orElseThrow().proclamation());
    connection.delete("jobs/eu/host-8");
    assertTrue(won.get().isLeading());
  }

  private interface Listening extends LeaderListener, ManualLeaderListener {}

  @Test
  void theCommandLineListensToDataOnlyWhileThereIsNoCandidate() throws Exception {
    Election election = Election.of(connection, "office");
    Election.of(connection, "office/nested").campaign("nested");
    connection.put("office/current", "data");
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    Listening listener = leader -> seen.add(leader.map(Leader::proclamation).orElse("nobody"));
    election.observe(listener);
    assertEquals("data", seen.take());
    election.campaign("me").close();
    assertEquals(List.of("me", "data"), List.of(seen.take(), seen.take()));
  }

  @Test
  void theShortestTimeoutAllowsForOneAttempt() throws Exception {
    Locks locks = Locks.of(connection);
    assertTrue(locks.lock("free").asLock().tryLock(1, TimeUnit.NANOSECONDS));
    assertEquals(Optional.empty(), locks.lock("free").tryAcquire(Duration.ofNanos(1)));
    assertTrue(locks.semaphore("seats", 1).tryAcquire(Duration.ofNanos(1)).isPresent());
    assertTrue(Election.of(connection, "vacant").campaign("me", Duration.ofNanos(1)).isPresent());
  }

  @Test
  void watchersOutlastARefusalAndCallersLearnTheKeys() throws Exception {
    connection.put(instance("a"));
    Administration admin = Administration.of(connection);
    for (String name : List.of("root", "shop")) {
      admin.users().add(name, "secret".toCharArray());
      admin.roles().add(name);
      admin.users().grantRole(name, name);
    }
    admin.users().enableAuthentication();
    try (Connection shop = connect("shop")) {
      ServiceList list = Services.of(shop).list("shop");
      Watch refused = Election.of(shop, "never").observe(leader -> {});
      Election election = Election.of(shop, "sender");
      CompletableFuture<Optional<Leader>> observed = new CompletableFuture<>();
      election.observe(observed::complete);
      String ofLock =
          assertThrows(HoldfastException.class, Locks.of(shop).lock("report")::acquire)
              .getMessage();
      String ofElection =
          assertThrows(HoldfastException.class, () -> election.campaign("me")).getMessage();
      admin.roles().grantPermission("shop", Permission.readWrite(KeyRange.prefix("se")));
      await(() -> list.instances().size() == 1 && observed.isDone());
      assertTrue(ofLock.contains("`report/`"), ofLock);
      assertTrue(ofElection.contains("`sender/`"), ofElection);
      assertFalse(refused.isClosed());
      refused.close();
      assertTrue(refused.isClosed());
    }
  }

  @Test
  void aWaiterOutlastsAnOutageThatIsLongerThanItsLease() throws Exception {
    Hold held = Locks.of(connection, Duration.ofMinutes(10)).lock("report").acquire();
    try (Connection hasty = Drivers.connect(store.url() + "?requestTimeout=3s")) {
      CompletionStage<Hold> waiting =
          Locks.of(hasty, Duration.ofSeconds(2)).lock("report").acquireAsync();
      await(() -> hasty.range(KeyRange.prefix("report/")).count() == 2);
      store.kill();
      assertThrows(
          TimeoutException.class, () -> waiting.toCompletableFuture().get(7, TimeUnit.SECONDS));
      store.restart();
      held.close();
      assertTrue(waiting.toCompletableFuture().get().fencingToken() > held.fencingToken());
    }
  }

  @Test
  void instancesHaveTimeToRegisterAgainAfterAnOutage() throws Exception {
    connection.put(instance("a"));
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    ServiceList list =
        Services.of(connection)
            .withTtl(Duration.ofSeconds(8))
            .list("shop", all -> sizes.add(all.size()));
    assertTrue(list.awaitListing(LONG));
    store.kill();
    await(
        () ->
            list.staleSince()
                .filter(since -> since.plusSeconds(4).isBefore(Instant.now()))
                .isPresent());
    store.restart();
    connection.txn(
        TxnRequest.of(DeleteRequest.of(KeyRange.single("services/shop/a")), instance("b")));
    await(() -> sizes.size() > 1);
    assertEquals(2, sizes.get(1));
    await(() -> list.instances().equals(List.of(ServiceInstance.of("b", "127.0.0.1", 80))));
  }

  private static PutRequest instance(String id) {
    return PutRequest.of(
        "services/shop/" + id, "{\"id\":\"" + id + "\",\"address\":\"127.0.0.1\",\"port\":80}");
  }

  static void await(BooleanSupplier condition) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + LONG.toNanos();
    while (!condition.getAsBoolean()) {
      assertTrue(deadlineNanos - System.nanoTime() > 0, "waited for " + LONG);
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }
}
