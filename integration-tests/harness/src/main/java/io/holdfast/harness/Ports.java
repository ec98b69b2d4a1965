package io.holdfast.harness;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Free ports on the loopback address, from below those that systems lend to clients: a member that
 * was killed finds its own port free when it starts again.
 */
public final class Ports {
  /** The server's unit tests run at the same time, with fixed ports below and above this range. */
  private static final int FIRST = 28_000;

  private static final int END = 31_000;
  private static final int TRIES = 1_000;

  private static final Set<DatagramSocket> RESERVED = new HashSet<>();

  private Ports() {}

  /** One port that nobody listens on now, and that was not given before. */
  public static int free() {
    return free(1).get(0);
  }

  /** {@code count} different ports that nobody listens on now, and that were not given before. */
  public static synchronized List<Integer> free(int count) {
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < TRIES && ports.size() < count; i++) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, END);
      if (reserve(port) && isFree(port)) {
        ports.add(port);
      }
    }
    if (ports.size() < count) {
      throw new IllegalStateException("no " + count + " free ports from " + FIRST + " to " + END);
    }
    return ports;
  }

  /** Returns the first of several consecutive free ports. */
  public static synchronized int consecutive(int count) {
    for (int i = 0; i < TRIES; i++) {
      int first = ThreadLocalRandom.current().nextInt(FIRST, END - count);
      if (IntStream.range(first, first + count).allMatch(port -> reserve(port) && isFree(port))) {
        return first;
      }
    }
    throw new IllegalStateException("no " + count + " consecutive ports are free");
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
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
