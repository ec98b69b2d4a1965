package io.holdfast.driver.packed;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A program for a JVM that has the driver's relocated jar and nothing else. */
final class OnlyTheDriver {
  private OnlyTheDriver() {}

  /**
   * Uses a store in every way there is, and prints a line for each that worked.
   *
   * @param arguments the URL of a store; if it has users, the password of the one in the URL, and
   *     then URL and password of somebody without rights
   */
  public static void main(String[] arguments) throws InterruptedException {
    try (Connection connection = connect(arguments, 0)) {
      requests(connection);
      watch(connection);
      lease(connection);
    }
    if (arguments.length > 1) {
      try (Connection stranger = connect(arguments, 2)) {
        stranger.get("packed/key");
        throw new IllegalStateException("somebody without rights could read");
      } catch (HoldfastException refused) {
        check(refused.errorState() == ErrorState.PERMISSION_DENIED, refused.toString());
        System.out.println("refused");
      }
    }
  }

  private static Connection connect(String[] arguments, int first) {
    Properties properties = new Properties();
    if (arguments.length > first + 1) {
      properties.setProperty("password", arguments[first + 1]);
    }
    return Drivers.connect(arguments[first], properties);
  }

  private static void requests(Connection connection) {
    connection.put("packed/key", "value");
    String value = connection.get("packed/key").orElseThrow().value().asUtf8();
    check(value.equals("value"), value);
    String inside =
        connection.inTransaction(work -> work.get("packed/key").orElseThrow().value().asUtf8());
    check(inside.equals("value"), inside);
    check(connection.delete("packed/key").deleted() == 1, "nothing was deleted");
    System.out.println("requests");
  }

  private static void watch(Connection connection) throws InterruptedException {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    WatchListener listener =
        new WatchListener() {
          @Override
          public void onEvents(WatchBatch batch) {
            batch.events().forEach(event -> events.add(event.keyValue().value().asUtf8()));
          }

          @Override
          public void onResync(WatchResync resync) {
            events.add("listed " + resync.keyValues().size());
          }
        };
    WatchRequest request = WatchRequest.of(KeyRange.prefix("packed/")).listingFirst();
    try (Watch watch = connection.watch(request, listener)) {
      String listed = events.poll(30, TimeUnit.SECONDS);
      check("listed 0".equals(listed), "first came " + listed);
      connection.put("packed/watched", "changed");
      String event = events.poll(30, TimeUnit.SECONDS);
      check("changed".equals(event), "then came " + event + " at " + watch.nextRevision());
    }
    System.out.println("watch");
  }

  private static void lease(Connection connection) throws InterruptedException {
    try (Lease lease =
        connection.lease(
            Duration.ofSeconds(1), (reason, deadline) -> System.err.println("lost: " + reason))) {
      connection.put(PutRequest.of("packed/leased", "1").withLease(lease.id()));
      TimeUnit.MILLISECONDS.sleep(2 * lease.ttl().toMillis());
      check(connection.get("packed/leased").isPresent(), "the lease was not kept alive");
    }
    List<String> left =
        connection.range(KeyRange.prefix("packed/leased")).keyValues().stream()
            .map(Object::toString)
            .toList();
    check(left.isEmpty(), "the lease was not given up: " + left);
    System.out.println("lease");
  }

  private static void check(boolean fulfilled, String otherwise) {
    if (!fulfilled) {
      throw new IllegalStateException(otherwise);
    }
  }
}
