package io.holdfast.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.holdfast.driver.election.Election;
import io.holdfast.driver.election.Term;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whoever hears that the connection has closed can send nothing over it any more. */
@Tag("process")
@Tag("driver-features")
class RealClosingTest {
  /** So many that the first is told while the others are still being closed. */
  private static final int WATCHES = 200;

  private static final int TERMS = 20;
  private static final long PATIENCE_SECONDS = 30;

  @Test
  void listenersCannotWriteAndTermsKeepTheirKeys() throws Exception {
    try (RealStore store = RealStore.borrow();
        Connection observer = Drivers.connect(store.url() + "?requestTimeout=30s")) {
      List<Term> terms = new ArrayList<>();
      List<LastWords> listeners = new ArrayList<>();
      try (Connection connection = Drivers.connect(store.url() + "?requestTimeout=30s")) {
        for (int number = 0; number < TERMS; number++) {
          Election election = Election.of(connection, "term/" + number);
          terms.add(election.withTtl(Duration.ofMinutes(10)).campaign("me"));
        }
        for (int number = 0; number < WATCHES; number++) {
          LastWords listener = new LastWords(connection);
          listeners.add(listener);
          connection.watch(WatchRequest.of(KeyRange.prefix("quiet/")), listener);
        }
        for (LastWords listener : listeners) {
          soon(listener.connected);
        }
      }
      for (LastWords listener : listeners) {
        assertEquals(Optional.empty(), soon(listener.cause));
        HoldfastException refusal =
            assertInstanceOf(HoldfastException.class, soon(listener.failure).orElse(null));
        assertEquals(ErrorState.CONNECTION_CLOSED, refusal.errorState());
      }
      for (Term term : terms) {
        assertEquals(Term.End.EXPIRED, soon(term.ended().toCompletableFuture()));
      }
      assertEquals(Optional.empty(), observer.get(Bytes.utf8("last words")));
      assertEquals(
          TERMS, observer.range(RangeRequest.of(KeyRange.prefix("term/"))).keyValues().size());
    }
  }

  private static <T> T soon(CompletableFuture<T> result) throws Exception {
    return result.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  /** Tries to write when its watch ends. */
  private static final class LastWords implements WatchListener {
    private final Connection connection;
    private final CompletableFuture<String> connected = new CompletableFuture<>();
    private final CompletableFuture<Optional<Throwable>> cause = new CompletableFuture<>();
    private final CompletableFuture<Optional<Throwable>> failure = new CompletableFuture<>();

    LastWords(Connection connection) {
      this.connection = connection;
    }

    @Override
    public void onEvents(WatchBatch batch) {}

    @Override
    public void onResync(WatchResync resync) {}

    @Override
    public void onConnected(String endpoint) {
      connected.complete(endpoint);
    }

    @Override
    public void onClosed(Optional<Throwable> told) {
      cause.complete(told);
      connection
          .async()
          .put(PutRequest.of("last words", "too late"))
          .whenComplete((answer, thrown) -> failure.complete(Optional.ofNullable(thrown)));
    }
  }
}
