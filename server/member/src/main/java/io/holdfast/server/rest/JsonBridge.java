package io.holdfast.server.rest;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.server.grpc.Rpc;
import io.holdfast.server.grpc.memory.GatewayCall;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.rest.JsonSplitter.MalformedJsonException;
import io.holdfast.server.rest.stream.RequestMemory;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/**
 * Feeds the JSON objects of an HTTP body or a WebSocket into one gRPC call, with back-pressure in
 * both directions. Runs on the connection's event loop.
 */
abstract class JsonBridge extends ClientCall.Listener<Message> {
  final MethodDescriptor<Message, Message> method;
  final JsonSplitter splitter;
  final ClientCall<Message, Message> call;
  final RequestMemory memory;
  final GatewayCall callMemory;
  boolean requestDone;

  /** Whether a response has arrived, and the next one has not been requested yet. */
  boolean taken;

  JsonBridge(
      Channel channel,
      MethodDescriptor<Message, Message> method,
      Context context,
      RequestMemory memory,
      int messageBytesMax) {
    this.method = method;
    this.splitter = new JsonSplitter(messageBytesMax);
    this.memory = memory;
    this.callMemory = memory.newCall(ResponseMemory.WHOLE);
    this.call =
        channel.newCall(
            method,
            CallOptions.DEFAULT.withExecutor(task -> context.runOnContext(turn -> task.run())));
  }

  abstract Message parse(String json);

  /** Starts to write a response of the gRPC call to the client. */
  abstract void respond(Message message);

  /** Sends the error to the client and ends the response. */
  abstract void fail(Status status);

  /**
   * Refuses a large response if the network buffers of other responses have filled the memory
   * budget since its data was reserved. Its own buffers would come on top.
   */
  @Override
  public final void onMessage(Message message) {
    if (method.getType().serverSendsOneMessage()
        && !Rpc.mayWrite(method)
        && message.getSerializedSize() > MemoryBudget.SMALL_BYTES
        && !memory.budget().admitsResponse(0)) {
      memory.budget().countRefusal();
      fail(JsonMessages.noMemory());
    } else {
      respond(message);
    }
  }

  final void startCall(Metadata metadata) {
    callMemory.attachTo(metadata);
    call.start(this, metadata);
    call.request(1);
  }

  /**
   * Requests the next gRPC response when the HTTP client can take one. Calling it again before that
   * response has arrived has no effect.
   */
  final void next() {
    if (taken) {
      taken = false;
      call.request(1);
    }
  }

  final boolean isClientStreaming() {
    return !method.getType().clientSendsOneMessage();
  }

  final void feed(Buffer part, ReadStream<Buffer> source) {
    if (requestDone) {
      return;
    }
    // Reserve twice the received bytes, because the buffer that collects the request grows by
    // doubling.
    if (!memory.receive(2L * part.length(), this::refuse)) {
      refuse();
      return;
    }
    try {
      splitter.feed(part.getBytes(), this::sendMessage);
    } catch (MalformedJsonException e) {
      reject(JsonMessages.invalid(e.getMessage()).getStatus());
    } catch (StatusRuntimeException e) {
      reject(e.getStatus());
    }
    if (!requestDone && splitter.isBetweenObjects()) {
      memory.handedOn();
    }
    if (!requestDone && !call.isReady()) {
      source.pause();
    }
  }

  /**
   * Parses a JSON request message, and sends it on the gRPC call. Returns whether more messages may
   * follow, which is so only for a client-streaming gRPC method.
   */
  final boolean sendMessage(String json) {
    call.sendMessage(parse(json));
    if (isClientStreaming()) {
      memory.handedOn();
    } else {
      halfClose();
    }
    return isClientStreaming();
  }

  final void halfClose() {
    memory.received();
    requestDone = true;
    call.halfClose();
  }

  private void refuse() {
    if (!requestDone) {
      reject(JsonMessages.noMemory());
    }
  }

  final void reject(Status status) {
    splitter.discard();
    memory.handedOn();
    requestDone = true;
    fail(status);
    call.cancel("the request is malformed", null);
  }
}
