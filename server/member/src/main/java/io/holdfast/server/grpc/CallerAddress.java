package io.holdfast.server.grpc;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.inprocess.InProcessSocketAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/**
 * Determines the client address of a call. The member's own HTTP server passes its client's address
 * in a header, which is trusted only for in-process calls.
 */
public final class CallerAddress {
  private static final Metadata.Key<String> ADDRESS =
      Metadata.Key.of("holdfast-caller-address", Metadata.ASCII_STRING_MARSHALLER);

  private CallerAddress() {}

  /** Sets the client address of an in-process call, replacing any that the client sent. */
  public static void put(Metadata headers, String address) {
    headers.discardAll(ADDRESS);
    headers.put(ADDRESS, address);
  }

  /** Returns the client's address, or an empty string if it is unknown. */
  public static String of(ServerCall<?, ?> call, Metadata headers) {
    SocketAddress address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    if (address instanceof InProcessSocketAddress) {
      String told = headers.get(ADDRESS);
      return told == null ? "" : told;
    }
    // Avoids a reverse lookup of the host name, which could block on DNS.
    return address instanceof InetSocketAddress inet && inet.getAddress() != null
        ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
        : String.valueOf(address);
  }
}
