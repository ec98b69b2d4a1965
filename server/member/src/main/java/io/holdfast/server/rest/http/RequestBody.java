package io.holdfast.server.rest.http;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.rest.stream.RequestMemory;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads a request's body within the size limit and the memory budget, or discards it. */
final class RequestBody {
  private final HttpServerRequest request;
  private final RequestMemory memory;
  private int bytesMax;
  private long discardedBytes;
  private boolean requested;

  RequestBody(HttpServerRequest request, RequestMemory memory, int bytesMax) {
    this.request = request;
    this.memory = memory;
    this.bytesMax = bytesMax;
  }

  /** Raises the limit for a resource with {@link LargeBody}. */
  void allow(int bytes) {
    bytesMax = Math.max(bytesMax, bytes);
  }

  CompletionStage<byte[]> read() {
    String encoding = request.getHeader(HttpHeaders.CONTENT_ENCODING);
    if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
      throw ContentTypes.unsupported(
          "Content-Encoding is not supported. Send the body uncompressed.");
    }
    // The HTTP decoder has already rejected a length that is not a number.
    String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
    if (length != null && Long.parseLong(length) > bytesMax) {
      throw Problem.of(EtcdError.REQUEST_IS_TOO_LARGE, false);
    }
    CompletableFuture<byte[]> whole = new CompletableFuture<>();
    Buffer body = Buffer.buffer();
    request.exceptionHandler(broken -> request.response().reset());
    request.handler(
        part -> {
          if (body.length() + part.length() > bytesMax) {
            refuse(whole, EtcdError.REQUEST_IS_TOO_LARGE);
          } else if (!memory.receive(
              2L * part.length(), () -> refuse(whole, EtcdError.TOO_MANY_REQUESTS))) {
            // The memory budget has no room for this chunk. A chunk needs twice its size, because
            // the buffer grows by doubling and is copied at the end.
            refuse(whole, EtcdError.TOO_MANY_REQUESTS);
          } else {
            body.appendBuffer(part);
          }
        });
    request.endHandler(
        ended -> {
          // Remove the handlers, which would otherwise keep the buffer in memory until the response
          // has ended.
          request.handler(null).endHandler(null);
          memory.received();
          whole.complete(body.getBytes());
        });
    requested = true;
    UnreadBody.read(request);
    return whole;
  }

  /**
   * Fails the request and frees the received data at once. Otherwise concurrent uploads would keep
   * their memory after being refused, and none would succeed.
   */
  private void refuse(CompletableFuture<byte[]> whole, EtcdError reason) {
    if (whole.isDone()) {
      return;
    }
    request.handler(null).endHandler(null);
    memory.handedOn();
    whole.completeExceptionally(Problem.of(reason, false));
  }

  /**
   * Whether the client will never send the body: it waits for a 100 Continue, but the response says
   * {@code Connection: close}.
   */
  boolean isNeverSent() {
    return !requested
        && request.headers().contains(HttpHeaders.EXPECT, HttpHeaders.CONTINUE, true)
        && request.response().headers().contains(HttpHeaders.CONNECTION, HttpHeaders.CLOSE, true);
  }

  /**
   * Discards the unread rest of the request body, and closes the connection if that rest exceeds
   * the body size limit.
   */
  void discardRest() {
    if (request.isEnded()) {
      return;
    }
    UnreadBody.announce(request, bytesMax);
    request.handler(
        part -> {
          discardedBytes += part.length();
          if (discardedBytes > bytesMax) {
            request.connection().close();
          }
        });
    request.endHandler(null).resume();
  }
}
