package io.holdfast.harness.fault;

import io.holdfast.harness.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The way to one port on loopback, as a relay that can be made slow or be cut. Needs no root. */
public final class Link implements AutoCloseable {
  private static final System.Logger LOGGER = System.getLogger(Link.class.getName());
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final int port = Ports.free(1).get(0);
  private final int targetPort;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Socket> callers = new ArrayList<>();
  private ServerSocket listener;
  private volatile Duration delay = Duration.ZERO;

  public Link(int targetPort) {
    this.targetPort = targetPort;
    connect();
  }

  /** The port that callers are told instead of the true one. */
  public int port() {
    return port;
  }

  /** From now on bytes take at least this long in each direction. */
  public void delay(Duration oneWay) {
    delay = oneWay;
  }

  /** Ends all connections and refuses new ones. */
  public synchronized void cut() {
    try {
      listener.close();
      for (Socket caller : callers) {
        caller.close();
      }
      callers.clear();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Accepts connections again after a cut. */
  public synchronized void connect() {
    try {
      ServerSocket opened = new ServerSocket(port, 0, LOOPBACK);
      listener = opened;
      threads.execute(() -> accept(opened));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void accept(ServerSocket from) {
    try {
      while (true) {
        admit(from.accept());
      }
    } catch (IOException cut) {
      LOGGER.log(Level.DEBUG, "the link is cut", cut);
    }
  }

  private synchronized void admit(Socket caller) throws IOException {
    if (listener.isClosed()) {
      caller.close();
      return;
    }
    callers.add(caller);
    threads.execute(() -> relay(caller));
  }

  private void relay(Socket caller) {
    try (caller;
        Socket target = new Socket(LOOPBACK, targetPort)) {
      threads.execute(() -> copy(target, caller));
      copy(caller, target);
    } catch (IOException down) {
      LOGGER.log(Level.DEBUG, "nobody listens behind the link", down);
    }
  }

  private void copy(Socket from, Socket to) {
    byte[] buffer = new byte[1 << 16];
    try (to) {
      to.setTcpNoDelay(true);
      InputStream input = from.getInputStream();
      for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
        if (!delay.isZero()) {
          Pause.millis(delay.toMillis());
        }
        to.getOutputStream().write(buffer, 0, count);
      }
    } catch (IOException ended) {
      LOGGER.log(Level.DEBUG, "a connection has ended", ended);
    }
  }

  @Override
  public void close() {
    cut();
    threads.shutdown();
  }
}
