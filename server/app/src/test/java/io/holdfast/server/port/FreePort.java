package io.holdfast.server.port;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Ports that nothing listens on at present, from below those that systems lend to clients: so
 * nobody else is given one before it is used, or while its member is down.
 */
public final class FreePort {
  private static final int FIRST = 14_000;
  private static final int END = 20_000;

  private static final Set<DatagramSocket> RESERVED = ConcurrentHashMap.newKeySet();

  private FreePort() {}

  /** Another one each time. */
  public static int next() {
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, END);
      if (reserve(port) && isFree(port)) {
        return port;
      }
    }
  }

  /**
   * Binds the UDP port of the same number until this JVM exits, so that no test in this JVM or
   * another is given the TCP port while it is unused.
   */
  private static boolean reserve(int port) {
    try {
      return RESERVED.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
    } catch (IOException taken) {
      return false;
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
