package io.holdfast.server.grpc.listener;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.holdfast.server.grpc.memory.InProcessHeader;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.Optional;

/**
 * The common name in the certificate of a connection, where certificates say which user calls. It
 * is read once for each connection, and no header from the network can carry it. Calls from inside
 * the process have it only if the REST API passes it on.
 */
public final class CertifiedName {
  private static final Attributes.Key<String> KEY =
      Attributes.Key.create("holdfast-certified-name");

  private static final InProcessHeader<String> HEADER =
      new InProcessHeader<>("holdfast-certified-name-bin", String.class);

  /** On both channels of an HTTP/1.1 connection. */
  static final AttributeKey<String> OF_CHANNEL = AttributeKey.valueOf("holdfast-certified-name");

  private CertifiedName() {}

  /** Makes a call inside the process that of the named user. */
  public static void put(Metadata headers, String name) {
    HEADER.put(headers, name);
  }

  /** Of an HTTP/1.1 connection. */
  public static Optional<String> of(HttpConnection connection) {
    return connection instanceof ConnectionBase base
        ? Optional.ofNullable(base.channel().attr(OF_CHANNEL).get())
        : Optional.empty();
  }

  /** Of the connection that a call came on; an empty name where the certificate has none. */
  public static Optional<String> of(ServerCall<?, ?> call, Metadata headers) {
    return Optional.ofNullable(call.getAttributes().get(KEY)).or(() -> HEADER.get(headers));
  }

  /** What a connection carries from its opening on. */
  static Attributes attributes(String name) {
    return Attributes.newBuilder().set(KEY, name).build();
  }
}
