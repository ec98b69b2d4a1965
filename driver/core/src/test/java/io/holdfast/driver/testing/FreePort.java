package io.holdfast.driver.testing;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/** Ports for the fake members of unit tests, which are built before the cluster harness. */
public final class FreePort {
  /** Below the harness's ports and the ephemeral ports, so a stopped fake finds its port free. */
  private static final int FIRST = 20_000;

  /** The fixed ports of the server's unit tests begin here. */
  private static final int END = 25_000;

  /** The UDP port of the same number stays bound, which keeps other test JVMs from choosing it. */
  private static final Set<DatagramSocket> RESERVED = ConcurrentHashMap.newKeySet();

  private FreePort() {}

  /** Returns a loopback port on which nothing listens. */
  public static int next() {
    return ThreadLocalRandom.current()
        .ints(FIRST, END)
        .filter(FreePort::reserve)
        .findFirst()
        .orElseThrow();
  }

  private static boolean reserve(int port) {
    try {
      RESERVED.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
      new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}
