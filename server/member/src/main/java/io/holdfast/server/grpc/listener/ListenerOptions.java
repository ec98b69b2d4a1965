package io.holdfast.server.grpc.listener;

import io.holdfast.server.admission.Door;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * How the client port behaves.
 *
 * @param addresses where to listen; at least one, port 0 chooses a free one; either all in the
 *     network or all Unix sockets
 * @param httpServer the name of the process's HTTP server, as given to Vert.x as a domain socket;
 *     empty to serve gRPC only
 * @param protection what protects the connections; empty for none
 * @param door who comes here, when there is not room for all
 */
public record ListenerOptions(
    List<SocketAddress> addresses,
    Limits limits,
    KeepAlive keepAlive,
    Optional<String> httpServer,
    Optional<Protection> protection,
    Door door) {

  /**
   * What a client may ask for.
   *
   * @param requestBytesMax the largest request that is served; a message may be larger by the
   *     protocol's allowance before the connection's layer refuses it
   * @param concurrentStreamsMax calls and requests that may be open at a time on one connection
   * @param openingTimeoutMillis how long a new connection may take to say what it speaks
   * @param httpIdleTimeoutMillis how long an HTTP/2 connection may have no request, unless it has
   *     carried gRPC. The HTTP server has the same limit for HTTP/1.1
   */
  public record Limits(
      int requestBytesMax,
      int concurrentStreamsMax,
      long openingTimeoutMillis,
      long httpIdleTimeoutMillis) {
    /** etcd's defaults, and the idle timeout of Quarkus. */
    public static final Limits DEFAULT =
        new Limits(3 * 512 * 1024, Integer.MAX_VALUE, 10_000, 30 * 60 * 1000);
  }

  /**
   * Pings, in both directions.
   *
   * @param minTimeSeconds clients that ping more often are disconnected
   * @param intervalSeconds how long a connection may be silent before it is pinged
   * @param timeoutSeconds how long the answer to a ping may take
   */
  public record KeepAlive(long minTimeSeconds, long intervalSeconds, long timeoutSeconds) {
    /** etcd's defaults. */
    public static final KeepAlive DEFAULT = new KeepAlive(5, 2 * 60 * 60, 20);
  }

  public ListenerOptions {
    addresses = List.copyOf(addresses);
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("no address to listen on");
    }
    if (addresses.stream().map(ListenerOptions::isUnixSocket).distinct().count() > 1) {
      throw new IllegalArgumentException("addresses of two kinds: " + addresses);
    }
  }

  private static boolean isUnixSocket(SocketAddress address) {
    return address instanceof UnixDomainSocketAddress;
  }

  /** Whether clients come through the file system. */
  boolean onUnixSockets() {
    return isUnixSocket(addresses.get(0));
  }

  /** For gRPC only, without protection. */
  public static ListenerOptions defaults(List<? extends SocketAddress> addresses) {
    return new ListenerOptions(
        List.copyOf(addresses),
        Limits.DEFAULT,
        KeepAlive.DEFAULT,
        Optional.empty(),
        Optional.empty(),
        Door.CLIENTS);
  }

  public ListenerOptions withHttpServer(String name) {
    return new ListenerOptions(addresses, limits, keepAlive, Optional.of(name), protection, door);
  }

  public ListenerOptions withLimits(Limits others) {
    return new ListenerOptions(addresses, others, keepAlive, httpServer, protection, door);
  }

  public ListenerOptions withKeepAlive(KeepAlive other) {
    return new ListenerOptions(addresses, limits, other, httpServer, protection, door);
  }

  public ListenerOptions withProtection(Protection other) {
    return new ListenerOptions(addresses, limits, keepAlive, httpServer, Optional.of(other), door);
  }
}
