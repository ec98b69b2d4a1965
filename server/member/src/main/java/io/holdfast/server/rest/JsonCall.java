package io.holdfast.server.rest;

import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.holdfast.server.grpc.ClientApi;
import io.holdfast.server.grpc.WriteHeaders;
import io.holdfast.server.grpc.listener.HttpExchanges;
import io.holdfast.server.rest.JsonSplitter.MalformedJsonException;
import io.holdfast.server.rest.http.UnreadBody;
import io.holdfast.server.rest.stream.JsonPieces;
import io.holdfast.server.rest.stream.PacedWriter;
import io.holdfast.server.rest.stream.RequestMemory;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.Iterator;

/**
 * One HTTP request, carried out as one gRPC call. Everything happens on the request's event loop.
 *
 * <p>A method that takes a stream gets each JSON object of the body as soon as it is complete; one
 * that takes a single message gets the first and ignores the rest. Back-pressure holds in both
 * directions: no message is asked of the call while the response's queue is full, and the body is
 * not read while the call is not ready.
 */
final class JsonCall extends JsonBridge {
  private final Message prototype;
  private final HttpServerRequest request;
  private final HttpServerResponse response;
  private final long bodyBytesMax;
  private final PassedOver passedOver = new PassedOver();

  private final PacedWriter writer;
  private long bodyBytes;
  private boolean answered;
  private boolean streaming;

  /**
   * @param prototype the method's empty request
   * @param bodyBytesMax the most a body may have; for streams, the most one object may have
   */
  JsonCall(
      Channel channel,
      MethodDescriptor<Message, Message> method,
      Message prototype,
      HttpServerRequest request,
      Context context,
      RequestMemory memory,
      int bodyBytesMax) {
    super(channel, method, context, memory, bodyBytesMax);
    this.prototype = prototype;
    this.request = request;
    this.response = request.response();
    this.bodyBytesMax = bodyBytesMax;
    this.writer = new PacedWriter(response, context, memory);
  }

  void start(Metadata metadata) {
    response.endHandler(ended -> memory.close());
    startCall(metadata);
    response.exceptionHandler(broken -> cancel("the connection was lost", broken));
    response.closeHandler(closed -> cancel("the client disconnected", null));
    writer.whenRoom(this::next);
    request.exceptionHandler(broken -> cancel("the connection was lost", broken));
    request.handler(this::bodyPart);
    request.endHandler(ended -> bodyEnded());
    UnreadBody.read(request);
    if (ClientApi.mayWait(method)) {
      HttpExchanges.endWithInput(request.connection());
    }
  }

  /** What is left of the body may still be delivered. */
  private void cancel(String reason, Throwable cause) {
    requestDone = true;
    call.cancel(reason, cause);
  }

  private boolean isServerStreaming() {
    return !method.getType().serverSendsOneMessage();
  }

  private void bodyPart(Buffer part) {
    bodyBytes += part.length();
    if (requestDone && bodyBytes > bodyBytesMax) {
      request.connection().close();
    }
    feed(part, request);
  }

  private void bodyEnded() {
    if (requestDone) {
      return;
    }
    try {
      splitter.end(this::sendMessage);
    } catch (MalformedJsonException e) {
      reject(JsonMessages.invalid(e.getMessage()).getStatus());
      return;
    }
    if (!requestDone) {
      if (!isClientStreaming()) {
        call.sendMessage(prototype);
      }
      halfClose();
    }
  }

  @Override
  Message parse(String json) {
    return JsonReader.read(json, prototype, passedOver);
  }

  @Override
  public void onReady() {
    request.resume();
  }

  @Override
  public void onHeaders(Metadata headers) {
    if (!response.headWritten()) {
      WriteHeaders.forward(headers, response::putHeader);
    }
  }

  @Override
  void respond(Message message) {
    if (answered) {
      return;
    }
    taken = true;
    Iterator<String> json = JsonPieces.ofMessage(message);
    if (!isServerStreaming()) {
      answered = true;
      beginAnswer();
      writer.write(PacedWriter.chunks(json), this::writeAnswer, () -> {});
      return;
    }
    if (!streaming) {
      streaming = true;
      beginAnswer().setChunked(true);
    }
    writer.write(
        PacedWriter.chunks(JsonPieces.between("{\"result\":", json, "}\n")),
        (chunk, first, last) -> response.write(chunk),
        callMemory::consumed);
  }

  /** An answer of one chunk gets a Content-Length. */
  private void writeAnswer(Buffer chunk, boolean first, boolean last) {
    if (first && !last) {
      response.setChunked(true);
    }
    if (last) {
      response.end(chunk);
    } else {
      response.write(chunk);
    }
  }

  /** Ends a stream, behind the message that is still being written. */
  private void endStream(String text) {
    writer.write(
        PacedWriter.chunks(JsonPieces.ofText(text)),
        (chunk, first, last) -> response.end(chunk),
        () -> {});
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    requestDone = true;
    if (answered || response.closed()) {
      return;
    }
    if (!status.isOk()) {
      fail(status);
    } else {
      answered = true;
      if (!streaming) {
        beginAnswer();
      }
      endStream("");
    }
  }

  private HttpServerResponse beginAnswer() {
    passedOver.tell(response);
    return response.putHeader("Content-Type", "application/json");
  }

  @Override
  void fail(Status status) {
    if (answered || response.closed()) {
      return;
    }
    answered = true;
    if (streaming) {
      endStream(JsonMessages.streamError(status) + "\n");
    } else {
      UnreadBody.announce(request, bodyBytesMax);
      beginAnswer().setStatusCode(HttpStatus.of(status.getCode())).end(JsonMessages.error(status));
    }
  }
}
