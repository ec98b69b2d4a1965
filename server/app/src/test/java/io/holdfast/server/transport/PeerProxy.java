package io.holdfast.server.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Forwards connections to a peer port, and can disturb the direct ones alone. */
final class PeerProxy implements AutoCloseable {
  private static final System.Logger LOGGER = System.getLogger(PeerProxy.class.getName());
  private static final int GREETING_BYTES = 24;

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final int targetPort;
  private final List<byte[]> greetings = new CopyOnWriteArrayList<>();
  private final Set<Socket> direct = ConcurrentHashMap.newKeySet();
  private final Set<Socket> stalled = ConcurrentHashMap.newKeySet();
  private volatile boolean refusing;

  private interface Io {
    void run() throws IOException;
  }

  PeerProxy(int targetPort) throws IOException {
    this.targetPort = targetPort;
    inBackground(
        () -> {
          while (true) {
            Socket caller = listener.accept();
            inBackground(() -> serve(caller));
          }
        });
  }

  int port() {
    return listener.getLocalPort();
  }

  /** The first bytes of each direct connection. */
  List<byte[]> greetings() {
    return greetings;
  }

  void refuseDirect() {
    refusing = true;
  }

  void closeDirect() throws IOException {
    for (Socket socket : direct) {
      socket.close();
    }
  }

  /** The direct connections that are open now lose all their data. */
  void stallDirect() {
    stalled.addAll(direct);
  }

  private void serve(Socket caller) throws IOException {
    try (caller) {
      byte[] first = caller.getInputStream().readNBytes(GREETING_BYTES);
      if (first.length > 0 && first[0] == 'H') {
        direct.add(caller);
        greetings.add(first);
        if (refusing) {
          return;
        }
      }
      try (Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
        target.getOutputStream().write(first);
        inBackground(() -> copy(target, caller));
        copy(caller, target);
      }
    }
  }

  private void copy(Socket from, Socket to) throws IOException {
    try (to) {
      to.setTcpNoDelay(true);
      byte[] buffer = new byte[64 << 10];
      for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
        if (!stalled.contains(from)) {
          to.getOutputStream().write(buffer, 0, count);
        }
      }
    }
  }

  private static void inBackground(Io work) {
    Thread thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (IOException e) {
                LOGGER.log(System.Logger.Level.DEBUG, "a socket of the proxy was closed", e);
              }
            });
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
