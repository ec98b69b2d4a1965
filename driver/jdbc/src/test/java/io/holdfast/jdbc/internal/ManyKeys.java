package io.holdfast.jdbc.internal;

import io.holdfast.driver.AsyncConnection;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs a query over a million keys that are made up as they are asked for, and prints how many rows
 * it has seen: a program of its own, to be given little memory.
 */
final class ManyKeys {
  static final int KEYS = 1_000_000;
  private static final Bytes VALUE = Bytes.utf8("v".repeat(100));

  private ManyKeys() {}

  public static void main(String[] arguments) throws SQLException {
    long rows = 0;
    try (java.sql.Connection jdbc = jdbc();
        Statement statement = jdbc.createStatement();
        ResultSet found = statement.executeQuery(arguments[0])) {
      while (found.next()) {
        rows += found.getString(1) == null ? 0 : 1;
      }
    }
    System.out.println(rows);
  }

  /** A connection to these keys. */
  static java.sql.Connection jdbc() throws SQLException {
    return ConnectionCalls.open(store(), "jdbc:etcd://made-up", "", null, 0);
  }

  private static Connection store() {
    AsyncConnection async =
        (AsyncConnection)
            Proxy.newProxyInstance(
                ManyKeys.class.getClassLoader(),
                new Class<?>[] {AsyncConnection.class},
                (self, method, parameters) -> range((RangeRequest) parameters[0]));
    return (Connection)
        Proxy.newProxyInstance(
            ManyKeys.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (self, method, parameters) -> method.getName().equals("async") ? async : null);
  }

  private static CompletionStage<RangeResult> range(RangeRequest request) {
    List<KeyValue> page = new ArrayList<>();
    KeyRange range = request.range();
    int next = firstFrom(range.key());
    int end = range.isUnbounded() ? KEYS : firstFrom(range.rangeEnd());
    long limit = request.limit() == 0 ? KEYS : request.limit();
    while (next < end && page.size() < limit) {
      Bytes value = request.isKeysOnly() ? Bytes.EMPTY : Bytes.of(VALUE.toByteArray());
      page.add(new KeyValue(key(next), value, 2, 2, 1, 0));
      next++;
    }
    return CompletableFuture.completedFuture(new RangeResult(2, page, next < end, KEYS));
  }

  /** {@code key/} and seven digits. */
  private static Bytes key(int number) {
    byte[] key = "key/0000000".getBytes(StandardCharsets.UTF_8);
    for (int index = key.length - 1, rest = number; rest > 0; index--, rest /= 10) {
      key[index] += (byte) (rest % 10);
    }
    return Bytes.of(key);
  }

  /** The number of the first key that is not before {@code key}. */
  private static int firstFrom(Bytes key) {
    int low = 0;
    int high = KEYS;
    while (low < high) {
      int middle = (low + high) / 2;
      if (key(middle).compareTo(key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
