package io.holdfast.server.grpc.listener;

import io.netty.handler.codec.http.HttpResponseStatus;

/** The listener's own response to an HTTP request that it does not pass on. */
record Refusal(HttpResponseStatus status, String reason) {
  static final String CONTENT_TYPE = "text/plain; charset=utf-8";
  static final Refusal GRPC_ONLY =
      new Refusal(HttpResponseStatus.NOT_IMPLEMENTED, "this port serves gRPC only");
  static final Refusal HEADER_TOO_LARGE =
      new Refusal(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE, "the header is too large");
  static final Refusal NOT_SERVING = unavailable("the member is starting or stopping");

  static Refusal unavailable(String reason) {
    return new Refusal(HttpResponseStatus.SERVICE_UNAVAILABLE, reason);
  }

  String body() {
    return reason + "\n";
  }
}
