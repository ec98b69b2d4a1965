package io.holdfast.server.grpc.listener;

import io.holdfast.server.logging.SparseLog;
import io.netty.handler.ssl.NotSslRecordException;
import java.net.SocketAddress;
import java.util.Objects;

/** Says in the log why clients are not served, once a second at most. Thread-safe. */
final class RefusedHandshakes {
  private final SparseLog log;

  RefusedHandshakes(SparseLog log) {
    this.log = log;
  }

  /** Into the process's log. */
  static RefusedHandshakes logged() {
    return new RefusedHandshakes(SparseLog.of(System.getLogger(RefusedHandshakes.class.getName())));
  }

  private static String reason(Throwable cause) {
    Throwable root = cause;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    if (root instanceof NotSslRecordException) {
      // The exception itself shows what was sent, which may be a password.
      return "it does not use TLS; connect with https://";
    }
    // By name: the types of java.nio.channels are reserved for the storage packages.
    if (root.getClass().getSimpleName().endsWith("ClosedChannelException")) {
      return "the client closed the connection during the handshake;"
          + " it may not trust this member's certificate, or may have timed out";
    }
    return Objects.requireNonNullElse(root.getMessage(), root.getClass().getSimpleName());
  }

  /**
   * @param client null when it has gone already
   */
  void refused(SocketAddress client, Throwable cause) {
    log.say(() -> "refused a TLS connection from client " + client + ": " + reason(cause));
  }
}
