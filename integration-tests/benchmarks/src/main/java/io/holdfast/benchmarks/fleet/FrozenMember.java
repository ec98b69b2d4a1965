package io.holdfast.benchmarks.fleet;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.lock.Hold;
import io.holdfast.driver.lock.Locks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Measures how long a lock takes to pass on while a member is stopped by SIGSTOP. */
final class FrozenMember {
  private FrozenMember() {}

  /**
   * Returns the seconds from the freeze until the last waiter has its lock. Each order of the
   * endpoints has a holder and a waiter with the driver's defaults, so one waits at each member.
   */
  static double secondsToPassOn(List<String> endpoints, Properties credentials, String pid)
      throws IOException, InterruptedException {
    List<String> order = new ArrayList<>(endpoints);
    List<Connection> connections = new ArrayList<>();
    Supplier<Locks> client =
        () -> {
          Connection connection = Drivers.connect("etcd://" + String.join(",", order), credentials);
          connections.add(connection);
          return Locks.of(connection);
        };
    List<Hold> held = new ArrayList<>();
    List<CompletableFuture<Hold>> waiting = new ArrayList<>();
    try {
      for (int lock = 0; lock < endpoints.size(); lock++) {
        Collections.rotate(order, 1);
        String name = "frozen-" + pid + "-" + lock;
        held.add(client.get().lock(name).acquire());
        waiting.add(client.get().lock(name).acquireAsync().toCompletableFuture());
      }
      TimeUnit.SECONDS.sleep(3);
      signal("STOP", pid);
      long begin = System.nanoTime();
      held.forEach(Hold::releaseAsync);
      waiting.forEach(CompletableFuture::join);
      return (System.nanoTime() - begin) / 1e9;
    } finally {
      signal("CONT", pid);
      connections.forEach(Connection::close);
    }
  }

  private static void signal(String name, String pid) throws IOException, InterruptedException {
    if (new ProcessBuilder("kill", "-" + name, pid).start().waitFor() != 0) {
      throw new IOException("cannot send SIG" + name + " to the member " + pid);
    }
  }
}
