package io.holdfast.server.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.holdfast.server.grpc.memory.InProcessHeader;

/**
 * Marks an in-process sign-in call whose token is used for a single HTTP request, and is never sent
 * to the client.
 */
public final class RequestSignIn {
  private static final InProcessHeader<Boolean> HEADER =
      new InProcessHeader<>("holdfast-request-sign-in-bin", Boolean.class);
  private static final Context.Key<Boolean> KEY =
      Context.keyWithDefault("holdfast-request-sign-in", false);

  private RequestSignIn() {}

  /**
   * Returns the gRPC headers that mark a sign-in as being for a single HTTP request. A client on
   * the network cannot send them.
   */
  public static Metadata headers() {
    Metadata headers = new Metadata();
    HEADER.put(headers, true);
    return headers;
  }

  /**
   * Records in the gRPC context whether the headers mark the call as a sign-in for a single HTTP
   * request.
   */
  static Context attach(Metadata headers, Context context) {
    return HEADER.get(headers).isPresent() ? context.withValue(KEY, true) : context;
  }

  /** Returns whether the current gRPC call is a sign-in for a single HTTP request. */
  static boolean isCurrent() {
    return KEY.get();
  }
}
