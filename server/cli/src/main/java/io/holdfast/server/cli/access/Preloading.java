package io.holdfast.server.cli.access;

import io.grpc.LoadBalancerRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.text.DecimalFormatSymbols;
import java.util.concurrent.FutureTask;

/**
 * Initializes the classes that the first request needs on a second thread, in the order of their
 * use. That saves a tenth of a short command's time. Nothing is sent.
 */
public final class Preloading {
  private Preloading() {}

  /**
   * Starts preloading in the background. A failure is ignored, because it recurs in the command,
   * which reports it.
   */
  public static void start() {
    Thread thread = new Thread(new FutureTask<>(Preloading::load), "holdfast-preload");
    thread.setDaemon(true);
    thread.start();
  }

  @SuppressWarnings("ReturnValueIgnored")
  private static Void load() throws IOException {
    // Load the locale's number symbols now, because Protobuf uses them to format its version.
    DecimalFormatSymbols.getInstance();
    LoadBalancerRegistry.getDefaultRegistry();
    InetAddress.getLoopbackAddress();
    try (Socket unconnected = new Socket()) {
      unconnected.setTcpNoDelay(true);
    }
    return null;
  }
}
