package io.holdfast.driver.lock;

import io.holdfast.driver.AsyncConnection;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

/** A connection of which a test takes transactions that write, and watches, into its own hands. */
final class RealFaultyConnection {
  private final Connection real;

  /** Answers writing transactions; begins by sending them. */
  volatile BiFunction<AsyncConnection, TxnRequest, CompletionStage<TxnResult>> onWrite =
      AsyncConnection::txn;

  /** How often it was asked what a line looks like. */
  final AtomicInteger looks = new AtomicInteger();

  /** Called before a watch begins. */
  volatile Runnable beforeWatch = () -> {};

  RealFaultyConnection(Connection real) {
    this.real = real;
  }

  Connection connection() {
    AsyncConnection async =
        proxy(
            AsyncConnection.class,
            (self, method, arguments) -> {
              if (arguments != null && arguments[0] instanceof TxnRequest txn) {
                if (isWrite(txn)) {
                  return onWrite.apply(real.async(), txn);
                }
                looks.incrementAndGet();
              }
              return call(real.async(), method, arguments);
            });
    return proxy(
        Connection.class,
        (self, method, arguments) -> {
          if (method.getName().equals("async")) {
            return async;
          }
          if (method.getName().equals("watch")) {
            beforeWatch.run();
          }
          return call(real, method, arguments);
        });
  }

  private static boolean isWrite(TxnRequest txn) {
    return txn.success().stream().anyMatch(PutRequest.class::isInstance);
  }

  /** What a connection tells that broke after a write was sent. */
  static HoldfastException outcomeUnknown() {
    return new HoldfastException(
        ErrorState.OUTCOME_UNKNOWN, "the answer was lost", "UNAVAILABLE", List.of(), 0, true, null);
  }

  private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException failed) {
      throw failed.getCause();
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
