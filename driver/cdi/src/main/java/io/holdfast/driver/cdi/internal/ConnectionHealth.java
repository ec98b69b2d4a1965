package io.holdfast.driver.cdi.internal;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/**
 * A readiness check that is down if the store of any open connection does not respond.
 *
 * <p>It is registered as a bean only if MicroProfile Health is present.
 */
@Readiness
@Singleton
public class ConnectionHealth implements HealthCheck {
  private static final Bytes ANY_KEY = Bytes.utf8("health");
  private static final long TIMEOUT_MILLIS = 900;

  private final ApplicationConnections connections;

  @Inject
  ConnectionHealth(ApplicationConnections connections) {
    this.connections = connections;
  }

  @Override
  public HealthCheckResponse call() {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    Map<String, Connection> checked = connections.checked();
    Map<String, CompletableFuture<?>> answers = new LinkedHashMap<>();
    checked.forEach(
        (name, connection) ->
            answers.put(name, connection.async().get(ANY_KEY).toCompletableFuture()));
    HealthCheckResponseBuilder response = HealthCheckResponse.named("holdfast-connections").up();
    answers.forEach(
        (name, answer) -> {
          String trouble = trouble(answer, deadlineNanos - System.nanoTime());
          if (!trouble.isEmpty()) {
            response.down();
          }
          response.withData(
              name.isEmpty() ? "default" : name,
              (trouble.isEmpty() ? "up" : "down")
                  + ", "
                  + String.join(",", checked.get(name).endpoints())
                  + (trouble.isEmpty() ? "" : ": " + trouble));
        });
    return response.build();
  }

  /**
   * Returns the problem, or an empty string if the store responds. A permission error counts as a
   * response.
   */
  private static String trouble(CompletableFuture<?> answer, long nanos) {
    try {
      answer.get(nanos, TimeUnit.NANOSECONDS);
      return "";
    } catch (TimeoutException late) {
      return "no response within " + TIMEOUT_MILLIS + " ms";
    } catch (ExecutionException failed) {
      return failed.getCause() instanceof HoldfastException known
              && known.errorState() == ErrorState.PERMISSION_DENIED
          ? ""
          : failed.getCause().getMessage();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return "the check was interrupted";
    }
  }
}
