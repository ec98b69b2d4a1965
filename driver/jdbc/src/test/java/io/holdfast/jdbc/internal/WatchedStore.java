package io.holdfast.jdbc.internal;

import io.holdfast.driver.AsyncConnection;
import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;

/** A connection to a store that notes what it is asked for, and can be made to keep silent. */
final class WatchedStore {
  private final Connection store;
  private final List<RangeRequest> requests = new ArrayList<>();
  private long keysRead;
  private long bytesRead;
  private CountDownLatch silence;

  WatchedStore(Connection store) {
    this.store = store;
  }

  /** A JDBC connection over it. */
  java.sql.Connection jdbc() throws SQLException {
    java.sql.Connection jdbc =
        ConnectionCalls.open(
            (Connection) proxy(Connection.class, store), "jdbc:etcd://watched", "", null, 0);
    forget();
    return jdbc;
  }

  private Object proxy(Class<?> type, Object behind) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (self, method, arguments) ->
            method.getName().equals("async")
                ? proxy(AsyncConnection.class, store.async())
                : method.getName().equals("range") && type == AsyncConnection.class
                    ? range((RangeRequest) arguments[0])
                    : call(behind, method, arguments));
  }

  private static Object call(Object behind, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(behind, arguments);
    } catch (InvocationTargetException thrown) {
      throw thrown.getCause();
    }
  }

  private synchronized CompletionStage<RangeResult> range(RangeRequest request) {
    requests.add(request);
    if (silence != null) {
      silence.countDown();
      return new CompletableFuture<>();
    }
    return store.async().range(request).thenApply(this::note);
  }

  private synchronized RangeResult note(RangeResult result) {
    keysRead += result.keyValues().size();
    result.keyValues().forEach(keyValue -> bytesRead += keyValue.value().length());
    return result;
  }

  synchronized void forget() {
    requests.clear();
    keysRead = 0;
    bytesRead = 0;
  }

  synchronized List<RangeRequest> requests() {
    return List.copyOf(requests);
  }

  synchronized List<KeyRange> ranges() {
    return requests.stream().map(RangeRequest::range).toList();
  }

  synchronized long keysRead() {
    return keysRead;
  }

  synchronized long bytesRead() {
    return bytesRead;
  }

  @Override
  public synchronized String toString() {
    return keysRead + " keys, " + bytesRead + " bytes of values in " + ranges();
  }

  /** From now on no answer comes; the latch tells of the first question. */
  synchronized CountDownLatch beSilent() {
    silence = new CountDownLatch(1);
    return silence;
  }

  synchronized void answerAgain() {
    silence = null;
  }
}
