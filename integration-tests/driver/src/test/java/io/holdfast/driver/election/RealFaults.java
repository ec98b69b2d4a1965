package io.holdfast.driver.election;

import io.holdfast.driver.AsyncConnection;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** What goes wrong between an application and a real store, on demand. */
public final class RealFaults {
  private RealFaults() {}

  /** Revokes a lease behind its owner's back. */
  public static void revokeLease(String endpoint, long leaseId) {
    try {
      URI uri = URI.create("http://" + endpoint + "/v3/lease/revoke");
      HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection();
      request.setRequestMethod("POST");
      request.setDoOutput(true);
      request.setRequestProperty("Content-Type", "application/json");
      String body = "{\"ID\":\"" + leaseId + "\"}";
      request.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
      int status = request.getResponseCode();
      request.disconnect();
      // 404: it was gone already.
      if (status != 200 && status != 404) {
        throw new IllegalStateException("a lease was not revoked: " + status);
      }
    } catch (IOException unreachable) {
      throw new UncheckedIOException(unreachable);
    }
  }

  /**
   * The same connection, but the answers of asynchronous transactions get lost after the store has
   * executed them.
   *
   * @param isLost asked for each answer
   */
  public static Connection losingAnswers(Connection real, BooleanSupplier isLost) {
    AsyncConnection async =
        proxy(
            AsyncConnection.class,
            (method, arguments) ->
                method.getName().equals("txn")
                    ? losing(real.async().txn((TxnRequest) arguments[0]), isLost)
                    : method.invoke(real.async(), arguments));
    return withAsync(real, async);
  }

  /** The same connection, which hands over who is told when an asynchronous lease is lost. */
  public static Connection sharingLeaseListeners(Connection real, Consumer<LeaseListener> shared) {
    AsyncConnection async =
        proxy(
            AsyncConnection.class,
            (method, arguments) -> {
              if (method.getName().equals("lease")) {
                shared.accept((LeaseListener) arguments[1]);
              }
              return method.invoke(real.async(), arguments);
            });
    return withAsync(real, async);
  }

  private static Connection withAsync(Connection real, AsyncConnection async) {
    return proxy(
        Connection.class,
        (method, arguments) ->
            method.getName().equals("async") ? async : method.invoke(real, arguments));
  }

  /** The same connection, which tells after each call of one of its methods. */
  public static Connection noticing(Connection real, String name, Runnable after) {
    return proxy(
        Connection.class,
        (method, arguments) -> {
          Object answer = method.invoke(real, arguments);
          if (method.getName().equals(name)) {
            after.run();
          }
          return answer;
        });
  }

  private static CompletionStage<TxnResult> losing(
      CompletionStage<TxnResult> answer, BooleanSupplier isLost) {
    return answer.thenCompose(
        result ->
            isLost.getAsBoolean()
                ? CompletableFuture.failedStage(
                    new HoldfastException(
                        ErrorState.OUTCOME_UNKNOWN, "lost", "", List.of(), 0, true, null))
                : CompletableFuture.completedStage(result));
  }

  private interface Handler {
    Object handle(Method method, Object[] arguments) throws ReflectiveOperationException;
  }

  private static <T> T proxy(Class<T> type, Handler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            RealFaults.class.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> {
              try {
                return handler.handle(method, arguments);
              } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
              }
            }));
  }
}
