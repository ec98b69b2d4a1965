package io.holdfast.driver.internal;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * The response to one request to one member, read message by message. Each message is fetched on
 * demand, so a slow reader slows the member down instead of filling this process's memory.
 */
final class MemberResponse<A> extends ClientCall.Listener<A> {
  /**
   * The prefix with which etcd up to 3.4 starts some error messages, in place of the usual {@code
   * etcdserver: }.
   */
  private static final String INSIDE = "auth: ";

  private final BiFunction<Status, Boolean, RuntimeException> failure;
  private ClientCall<?, A> call;
  private volatile boolean sent;
  private volatile Failure refusal;
  private CompletableFuture<Optional<A>> awaited = new CompletableFuture<>();
  private boolean ended;

  /**
   * Creates a response for a call that has not started yet.
   *
   * @param failure creates an exception from the call's final status and whether the request was
   *     sent
   */
  MemberResponse(BiFunction<Status, Boolean, RuntimeException> failure) {
    this.failure = failure;
  }

  /** Sends the request; to be called once, before anything else. */
  <Q> void start(
      ManagedChannel channel,
      MethodDescriptor<Q, A> method,
      Q request,
      CallOptions options,
      Optional<String> token) {
    Metadata headers = new Metadata();
    token.ifPresent(text -> headers.put(Caller.TOKEN, text));
    ClientCall<Q, A> started =
        channel.newCall(method, options.withStreamTracerFactory(new SentTracer()));
    call = started;
    started.start(this, headers);
    started.sendMessage(request);
    started.halfClose();
  }

  /** Returns the next message, or empty when the response has ended normally. */
  CompletableFuture<Optional<A>> next() {
    CompletableFuture<Optional<A>> next;
    synchronized (this) {
      if (ended) {
        return awaited;
      }
      if (awaited.isDone()) {
        awaited = new CompletableFuture<>();
      }
      next = awaited;
    }
    // Ask gRPC for the next message without holding this object's lock. The transport has its own
    // lock, and may deliver the message, and even end the call, before request() returns.
    call.request(1);
    return next;
  }

  /** Returns why the member rejected the request, or null if it has not. */
  Failure refusal() {
    return refusal;
  }

  /** Ends the call if it has not ended. */
  void cancel() {
    call.cancel("cancelled by the client", null);
  }

  @Override
  public void onMessage(A message) {
    CompletableFuture<Optional<A>> waiting;
    synchronized (this) {
      waiting = awaited;
    }
    waiting.complete(Optional.of(message));
  }

  @Override
  public void onClose(Status closed, Metadata trailers) {
    Status status = inUsualWords(closed);
    CompletableFuture<Optional<A>> end;
    synchronized (this) {
      ended = true;
      if (awaited.isDone()) {
        awaited = new CompletableFuture<>();
      }
      end = awaited;
    }
    if (status.isOk()) {
      end.complete(Optional.empty());
    } else {
      refusal = Failure.of(status);
      end.completeExceptionally(failure.apply(status, sent));
    }
  }

  private static Status inUsualWords(Status status) {
    String text = status.getDescription();
    return text != null && text.startsWith(INSIDE)
        ? status.withDescription("etcdserver: " + text.substring(INSIDE.length()))
        : status;
  }

  /** Records whether the request's headers were passed to a connection. */
  private final class SentTracer extends ClientStreamTracer.Factory {
    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void outboundHeaders() {
          sent = true;
        }
      };
    }
  }
}
