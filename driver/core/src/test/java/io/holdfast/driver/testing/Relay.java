package io.holdfast.driver.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Stands between a client and a server on this machine, like a load balancer. */
public final class Relay implements AutoCloseable {
  private final ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final int serverPort;
  private final List<Pair> pairs = new CopyOnWriteArrayList<>();

  private final AtomicLong received = new AtomicLong();

  public Relay(int serverPort) throws IOException {
    this(serverPort, true);
  }

  private Relay(int serverPort, boolean accepting) throws IOException {
    this.serverPort = serverPort;
    if (accepting) {
      startAccepting();
    }
  }

  /** Connections wait in the kernel's queue, as they do at a busy member. */
  public static Relay notYetAccepting(int serverPort) throws IOException {
    return new Relay(serverPort, false);
  }

  public void startAccepting() {
    start(this::accept);
  }

  public String endpoint() {
    return "127.0.0.1:" + listening.getLocalPort();
  }

  /** How many bytes the server has sent to its clients. */
  public long receivedBytes() {
    return received.get();
  }

  public int connections() {
    return pairs.size();
  }

  /** Loses whatever is sent on the connections of now, and tells nobody. */
  public void forget() {
    pairs.forEach(pair -> pair.forgotten = true);
  }

  /** Closes the connections of now; others may be made. */
  public void cut() throws IOException {
    for (Pair pair : pairs) {
      pair.client.close();
      pair.server.close();
    }
  }

  private interface Piece {
    void run() throws IOException;
  }

  private static void start(Piece piece) {
    Thread thread =
        new Thread(
            () -> {
              try {
                piece.run();
              } catch (IOException closed) {
                // One side hung up, or the test is over.
              }
            },
            "relay");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() throws IOException {
    while (true) {
      Pair pair =
          new Pair(listening.accept(), new Socket(InetAddress.getLoopbackAddress(), serverPort));
      pairs.add(pair);
      start(() -> pair.pass(pair.client, pair.server, new AtomicLong()));
      start(() -> pair.pass(pair.server, pair.client, received));
    }
  }

  private static final class Pair {
    private final Socket client;
    private final Socket server;
    private volatile boolean forgotten;

    Pair(Socket client, Socket server) {
      this.client = client;
      this.server = server;
    }

    private void pass(Socket from, Socket to, AtomicLong bytes) throws IOException {
      to.setTcpNoDelay(true);
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      byte[] buffer = new byte[8192];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        if (!forgotten) {
          bytes.addAndGet(count);
          out.write(buffer, 0, count);
        }
      }
      if (!forgotten) {
        to.close();
      }
    }
  }

  @Override
  public void close() throws IOException {
    listening.close();
    cut();
  }
}
