package io.holdfast.server.rest;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.server.error.EtcdError;
import io.vertx.core.json.JsonObject;

/** Errors as JSON, the way etcd's gateway writes them. */
final class JsonMessages {
  private JsonMessages() {}

  static StatusRuntimeException invalid(String text) {
    return Status.INVALID_ARGUMENT.withDescription(text).asRuntimeException();
  }

  /** Refuses a request for which the memory budget has no room. */
  static Status noMemory() {
    return Status.RESOURCE_EXHAUSTED.withDescription(EtcdError.TOO_MANY_REQUESTS.text());
  }

  static String error(Status status) {
    return errorObject(status).encode();
  }

  /** An error that ends a stream on which something was sent already. */
  static String streamError(Status status) {
    return new JsonObject().put("error", errorObject(status)).encode();
  }

  private static JsonObject errorObject(Status status) {
    String text =
        status.getDescription() == null ? status.getCode().name() : status.getDescription();
    return new JsonObject()
        .put("error", text)
        .put("code", status.getCode().value())
        .put("message", text);
  }
}
