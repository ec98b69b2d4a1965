package io.holdfast.driver.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.harness.RealStore;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's examples of elections. */
@Tag("process")
@Tag("driver-features")
class RealElectionExamplesTest {
  private static RealStore store;
  private static Connection connection;
  private final CountDownLatch rounds = new CountDownLatch(3);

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

  private void sendDueInvoices() throws InterruptedException {
    rounds.countDown();
    TimeUnit.MILLISECONDS.sleep(10);
  }

  @Test
  void run() throws Exception {
    // example
    Election election = Election.of(connection, "invoices/sender");
    Candidacy candidacy =
        election.run(
            "host-7",
            term -> {
              while (term.isLeading()) {
                sendDueInvoices();
              }
            });
    // end
    assertTrue(rounds.await(30, TimeUnit.SECONDS));
    candidacy.close();
  }

  @Test
  void guard() throws Exception {
    Election election = Election.of(connection, "invoices/closing");
    try (Term term = election.campaign("host-7")) {
      TxnRequest close =
          TxnRequest.when(term.guard()).then(PutRequest.of("invoices/closed-until", "2026-12-31"));
      if (!connection.txn(close).succeeded()) {
        throw new IllegalStateException("no longer the leader");
      }
    }
    assertEquals(
        "2026-12-31", connection.get("invoices/closed-until").orElseThrow().value().asUtf8());
  }
}
