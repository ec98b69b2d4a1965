package io.holdfast.driver.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.discovery.ServiceInstance;
import io.holdfast.driver.election.Candidacy;
import io.holdfast.driver.election.Election;
import io.holdfast.driver.election.Elections;
import io.holdfast.driver.election.Term;
import io.holdfast.driver.lock.Hold;
import io.holdfast.driver.lock.Locks;
import io.holdfast.driver.shared.internal.SharedSettings;
import io.holdfast.driver.testing.Relay;
import io.holdfast.harness.RealStore;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The recipes of an application, as CDI and Spring inject them. */
@Tag("process")
@Tag("driver-features")
@Timeout(180)
class RealCoordinationTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final ServiceInstance ONE = ServiceInstance.of("one", "127.0.0.1", 80);
  private final RealStore store = RealStore.borrow();
  private final Connection connection = Drivers.connect(store.url() + "?requestTimeout=60s");
  private final Coordination coordination = Coordination.of(connection, "shop", "prod");
  private final CountDownLatch sending = new CountDownLatch(1);

  @AfterEach
  void stop() {
    coordination.close();
    connection.close();
    store.close();
  }

  @Test
  void report() throws Exception {
    Locks locks = coordination.locks();
    locks.close();
    // example
    try (Hold hold = locks.lock("reports/daily").acquire()) {
      writeReport(hold.fencingToken());
    }
    // end
    assertTrue(isFreeFor("shop", "prod"));
  }

  private void writeReport(long token) {
    assertTrue(token > 0);
    assertFalse(isFreeFor("shop", "prod"));
    assertTrue(isFreeFor("shop", "dev"));
    assertTrue(isFreeFor("orders", "prod"));
  }

  private boolean isFreeFor(String application, String profile) {
    return Coordination.of(connection, application, profile)
        .locks()
        .lock("reports/daily")
        .tryAcquire()
        .isPresent();
  }

  @Test
  void anApplicationRegistersAsItselfAndIsFoundInItsProfile() throws Exception {
    assertThrows(
        HoldfastException.class,
        () -> coordination.services().withTtl(LONG).register("orders", ONE));
    assertTrue(coordination.services().register("shop", ONE).awaitListed(LONG));
    assertEquals(List.of("shop"), Coordination.of(connection, "orders", "prod").services().names());
    assertEquals(List.of(), Coordination.of(connection, "orders", "dev").services().names());
  }

  @Test
  void anInstanceConnectsToOneMember() throws Exception {
    int port = URI.create(store.url()).getPort();
    try (Relay first = new Relay(port);
        Relay second = new Relay(port)) {
      String url = "etcd://" + first.endpoint() + "," + second.endpoint();
      Map<String, String> timeouts =
          Map.of("requestTimeout", "60s", "attemptTimeout", "60s", "connectTimeout", "60s");
      try (Connection own =
          new SharedSettings(url, timeouts, "config/", "shop", List.of("prod"), false, false, "")
              .connectToOneMember()) {
        for (int round = 0; round < 4; round++) {
          Locks.of(own).lock("report").acquire().close();
        }
        assertEquals(1, first.connections() + second.connections());
      }
    }
  }

  @Test
  void closingGivesEverythingUp() throws Exception {
    Elections elections = coordination.elections();
    // example
    Election election = elections.election("invoices/sender");
    Candidacy candidacy =
        election.run(
            "host-7",
            term -> {
              while (term.isLeading()) {
                sendDueInvoices();
              }
            });
    // end
    sending.await();
    election.run("waiting", term -> sendDueInvoices());
    elections.election("other").campaign("leading");
    CompletableFuture<Term> waiting = elections.election("other").campaignAsync("waiting");
    coordination.locks().lock("report").acquire();
    coordination.services().register("shop", ONE);
    RealRecipesTest.await(() -> connection.range(KeyRange.prefix("holdfast/")).count() == 6);
    coordination.close();
    assertEquals(List.of(), connection.range(KeyRange.prefix("holdfast/")).keyValues());
    assertFalse(candidacy.isLeading());
    assertTrue(waiting.isDone());
  }

  private void sendDueInvoices() throws InterruptedException {
    sending.countDown();
    TimeUnit.MINUTES.sleep(1);
  }
}
