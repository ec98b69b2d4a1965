package io.holdfast.driver.lock;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.harness.RealStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** What tests see of the lines in a store, and how they end the leases of others. */
final class RealLine implements AutoCloseable {
  static final long PATIENCE_SECONDS = 30;

  private final Connection connection;
  private final HttpClient gateway = HttpClient.newHttpClient();
  private final URI revocation;

  RealLine(RealStore store) {
    connection = Drivers.connect(store.url() + "?requestTimeout=" + PATIENCE_SECONDS + "s");
    revocation = URI.create("http://" + store.endpoint() + "/v3/lease/revoke");
  }

  /** The keys below a prefix, the oldest first. */
  List<KeyValue> keys(String prefix) {
    return connection
        .range(
            RangeRequest.of(KeyRange.prefix(prefix))
                .sortBy(RangeRequest.SortTarget.CREATE_REVISION, RangeRequest.SortOrder.ASCENDING))
        .keyValues();
  }

  /** Waits until so many keys are below a prefix, and answers them, the oldest first. */
  List<KeyValue> await(String prefix, int count) {
    await(() -> keys(prefix).size() == count);
    return keys(prefix);
  }

  /** Ends a lease as an operator would; it may have ended already. */
  void revoke(long leaseId) {
    HttpRequest request =
        HttpRequest.newBuilder(revocation)
            .timeout(Duration.ofSeconds(PATIENCE_SECONDS))
            .POST(HttpRequest.BodyPublishers.ofString("{\"ID\":\"" + leaseId + "\"}"))
            .build();
    try {
      HttpResponse<String> answer = gateway.send(request, HttpResponse.BodyHandlers.ofString());
      if (answer.statusCode() != 200 && answer.statusCode() != 404) {
        throw new AssertionError(answer.statusCode() + ": " + answer.body());
      }
    } catch (IOException unreachable) {
      throw new UncheckedIOException(unreachable);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new AssertionError(interrupted);
    }
  }

  /** Forgets all history. */
  void compact() {
    connection.compact(connection.range(KeyRange.single("any")).revision());
  }

  static void await(BooleanSupplier condition) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("not within " + PATIENCE_SECONDS + " s");
      }
      try {
        TimeUnit.MILLISECONDS.sleep(5);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new AssertionError(interrupted);
      }
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
