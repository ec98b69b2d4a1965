package io.holdfast.driver.election;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A leader in a process of its own, which tells what it believes after the process stood still. */
final class RealPausedLeader {
  static final long STOOD_STILL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private RealPausedLeader() {}

  /** Takes the store's URL and the election's name. */
  public static void main(String[] arguments) throws InterruptedException {
    try (Connection connection = Drivers.connect(arguments[0])) {
      Election election = Election.of(connection, arguments[1]).withTtl(Duration.ofSeconds(2));
      Term term = election.campaign("paused");
      // One reading ends an interval and begins the next, the first before anybody is told: the
      // process may stand still between any two steps here.
      long beforeNanos = System.nanoTime();
      System.out.println("leads " + term.fencingToken());
      long stoodStillNanos = 0;
      while (stoodStillNanos < STOOD_STILL_NANOS) {
        TimeUnit.MILLISECONDS.sleep(5);
        long nowNanos = System.nanoTime();
        stoodStillNanos = nowNanos - beforeNanos;
        beforeNanos = nowNanos;
      }
      System.out.println("believes " + term.isLeading());
      TxnRequest write =
          TxnRequest.when(term.guard()).then(PutRequest.of(arguments[1], "from the past"));
      System.out.println("writes " + connection.txn(write).succeeded());
      System.out.println("told " + term.ended().toCompletableFuture().join());
    }
  }
}
