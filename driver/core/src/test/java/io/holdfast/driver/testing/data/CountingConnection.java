package io.holdfast.driver.testing.data;

import io.holdfast.driver.AsyncConnection;
import io.holdfast.driver.Connection;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Connections that count what is asked of them. */
public final class CountingConnection {
  private CountingConnection() {}

  /** Counts asynchronous reads of ranges. */
  public static Connection ranges(Connection real, AtomicInteger count) {
    AsyncConnection async =
        proxy(
            AsyncConnection.class,
            (method, arguments) -> {
              if (method.getName().equals("range")) {
                count.incrementAndGet();
              }
              return method.invoke(real.async(), arguments);
            });
    return proxy(
        Connection.class,
        (method, arguments) ->
            method.getName().equals("async") ? async : method.invoke(real, arguments));
  }

  /** Counts watches that were opened. */
  public static Connection watches(Connection real, AtomicInteger count) {
    return proxy(
        Connection.class,
        (method, arguments) -> {
          if (method.getName().equals("watch")) {
            count.incrementAndGet();
          }
          return method.invoke(real, arguments);
        });
  }

  /** Counts watches that may still tell something. */
  public static Connection openWatches(Connection real, AtomicInteger count) {
    return heard(
        real,
        count::incrementAndGet,
        told -> {
          if (told.equals("onClosed")) {
            count.decrementAndGet();
          }
        });
  }

  /** Counts how often watches were established. */
  public static Connection connected(Connection real, AtomicInteger count) {
    return heard(
        real,
        () -> {},
        told -> {
          if (told.equals("onConnected")) {
            count.incrementAndGet();
          }
        });
  }

  /** Tells of each watch that is opened, and of each call of a listener after it was made. */
  private static Connection heard(Connection real, Runnable opened, Consumer<String> told) {
    return proxy(
        Connection.class,
        (method, arguments) -> {
          if (!method.getName().equals("watch")) {
            return method.invoke(real, arguments);
          }
          opened.run();
          WatchListener listener = (WatchListener) arguments[1];
          WatchListener heard =
              proxy(
                  WatchListener.class,
                  (call, what) -> {
                    Object nothing = call.invoke(listener, what);
                    told.accept(call.getName());
                    return nothing;
                  });
          return real.watch((WatchRequest) arguments[0], heard);
        });
  }

  /** What answers a call of a proxy. */
  public interface Call {
    /** Answers it. */
    Object of(Method method, Object[] arguments)
        throws IllegalAccessException, InvocationTargetException;
  }

  /** An object whose calls are all answered by {@code call}. */
  public static <T> T proxy(Class<T> type, Call call) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              try {
                return call.of(method, arguments);
              } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
              }
            }));
  }
}
