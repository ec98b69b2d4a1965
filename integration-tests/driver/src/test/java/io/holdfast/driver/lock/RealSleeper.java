package io.holdfast.driver.lock;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import java.io.IOException;
import java.time.Duration;

/** A process that takes a lock and, each time it is asked, says whether it has it. */
final class RealSleeper {
  private RealSleeper() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (Connection connection = Drivers.connect(arguments[0])) {
      Hold hold = Locks.of(connection, Duration.ofSeconds(5)).lock("jobs").acquire();
      do {
        // Asked first: the transaction takes time, in which the loss may be noticed.
        boolean held = hold.isHeld();
        boolean wrote =
            connection
                .txn(TxnRequest.when(hold.guard()).then(PutRequest.of("state", "mine")))
                .succeeded();
        System.out.println("held " + held + ", wrote " + wrote);
      } while (System.in.read() >= 0);
    }
  }
}
