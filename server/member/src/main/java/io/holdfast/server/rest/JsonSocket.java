package io.holdfast.server.rest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.holdfast.server.rest.stream.JsonPieces;
import io.holdfast.server.rest.stream.PacedWriter;
import io.holdfast.server.rest.stream.RequestMemory;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.http.WebSocketFrame;
import java.util.Iterator;

/**
 * A WebSocket, carried out as one gRPC call: what the client sends are requests, and each answer is
 * a message of its own, in the words of {@link JsonCall}. It closes when the call has ended, after
 * a message with the error if there was one; a client that closes it ends the call. Everything
 * happens on the socket's event loop, with back-pressure in both directions.
 */
final class JsonSocket extends JsonBridge {
  private static final short NORMAL = 1000;

  /** Many a client comes back after this one, and does not after a normal end. */
  private static final short GOING_AWAY = 1001;

  private final Message prototype;
  private final ServerWebSocket socket;

  private final PacedWriter writer;
  private boolean ended;

  /**
   * @param prototype the method's empty request
   * @param messageBytesMax the most one JSON object of the client may have
   */
  JsonSocket(
      Channel channel,
      MethodDescriptor<Message, Message> method,
      Message prototype,
      ServerWebSocket socket,
      Context context,
      RequestMemory memory,
      int messageBytesMax) {
    super(channel, method, context, memory, messageBytesMax);
    this.prototype = prototype;
    this.socket = socket;
    this.writer = new PacedWriter(socket, context, memory);
  }

  void start(Metadata metadata) {
    startCall(metadata);
    socket.exceptionHandler(broken -> clientGone());
    socket.closeHandler(closed -> clientGone());
    writer.whenRoom(this::next);
    socket.handler(part -> feed(part, socket));
  }

  private void clientGone() {
    memory.close();
    if (!ended) {
      ended = true;
      requestDone = true;
      call.cancel("the client disconnected", null);
    }
  }

  @Override
  Message parse(String json) {
    // An answer has no place for what was passed over.
    return JsonReader.read(json, prototype, name -> {});
  }

  @Override
  void fail(Status status) {
    end(JsonPieces.ofText(JsonMessages.error(status)), NORMAL);
  }

  @Override
  public void onReady() {
    if (!ended) {
      socket.resume();
    }
  }

  @Override
  void respond(Message message) {
    if (ended) {
      return;
    }
    taken = true;
    Iterator<String> json = JsonPieces.ofMessage(message);
    if (method.getType().serverSendsOneMessage()) {
      end(json, NORMAL);
      return;
    }
    writer.write(
        PacedWriter.chunks(JsonPieces.between("{\"result\":", json, "}")),
        this::writeFrame,
        callMemory::consumed);
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    if (ended) {
      return;
    }
    if (status.isOk()) {
      ended = true;
      writer.write(
          PacedWriter.chunks(ByteString.EMPTY),
          (chunk, first, last) -> socket.close(NORMAL),
          memory::close);
    } else {
      boolean served = status.getCode() != Status.Code.UNAVAILABLE;
      end(JsonPieces.ofText(JsonMessages.error(status)), served ? NORMAL : GOING_AWAY);
    }
  }

  private void end(Iterator<String> lastMessage, short code) {
    ended = true;
    writer.write(
        PacedWriter.chunks(lastMessage),
        (chunk, first, last) -> {
          Future<Void> written = writeFrame(chunk, first, last);
          if (last) {
            written.onComplete(done -> socket.close(code));
          }
        },
        memory::close);
  }

  private Future<Void> writeFrame(Buffer chunk, boolean first, boolean last) {
    return socket.writeFrame(
        first
            ? WebSocketFrame.textFrame(chunk.toString(), last)
            : WebSocketFrame.continuationFrame(chunk, last));
  }
}
