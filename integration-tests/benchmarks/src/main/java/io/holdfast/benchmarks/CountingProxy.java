package io.holdfast.benchmarks;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;

/** Forwards connections to a local port, and counts the bytes that come back. */
final class CountingProxy implements AutoCloseable {
  private final ServerSocket listening = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final AtomicLong received = new AtomicLong();

  CountingProxy(int port) throws IOException {
    start(
        () -> {
          while (true) {
            Socket client = listening.accept();
            Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
            start(() -> copy(client, server, new AtomicLong()));
            start(() -> copy(server, client, received));
          }
        });
  }

  /**
   * Runs a task on a new thread. It ends with a {@link SocketException} when either side closes.
   */
  private static void start(Callable<Long> work) {
    new Thread(new FutureTask<>(work), "proxy").start();
  }

  private static long copy(Socket from, Socket to, AtomicLong bytes) throws IOException {
    try (to) {
      to.setTcpNoDelay(true);
      byte[] buffer = new byte[1 << 16];
      for (int count = 0; count >= 0; count = from.getInputStream().read(buffer)) {
        bytes.addAndGet(count);
        to.getOutputStream().write(buffer, 0, count);
      }
    }
    return bytes.get();
  }

  String endpoint() {
    return "127.0.0.1:" + listening.getLocalPort();
  }

  long receivedBytes() {
    return received.get();
  }

  @Override
  public void close() throws IOException {
    listening.close();
  }
}
