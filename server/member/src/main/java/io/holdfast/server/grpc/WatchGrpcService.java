package io.holdfast.server.grpc;

import io.grpc.BindableService;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.service.WatchService;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * {@code etcdserverpb.Watch}. Bound by hand because its responses are not messages but {@link
 * WatchFrame}s.
 */
final class WatchGrpcService implements BindableService {
  private static final MethodDescriptor<WatchRequest, WatchFrame> WATCH =
      WatchGrpc.getWatchMethod().toBuilder(
              ProtoUtils.marshaller(WatchRequest.getDefaultInstance()),
              new WatchFrame.FrameMarshaller())
          .build();

  /** Asks for a progress notification after events; the response header confirms it. */
  private static final Metadata.Key<String> PROGRESS =
      Metadata.Key.of("holdfast-watch-progress", Metadata.ASCII_STRING_MARSHALLER);

  private static final String AFTER_EVENTS = "after-events";

  private final Map<Executor, FanOut> fanOuts = new ConcurrentHashMap<>();
  private final WatchService watches;
  private final int responseBytesMax;
  private final MemoryBudget budget;
  private volatile Header lastHeader = new Header(-1, ResponseHeader.getDefaultInstance());

  WatchGrpcService(WatchService watches, int responseBytesMax, MemoryBudget budget) {
    this.budget = budget;
    this.watches = watches;
    this.responseBytesMax = responseBytesMax;
  }

  @Override
  public ServerServiceDefinition bindService() {
    ServiceDescriptor descriptor =
        ServiceDescriptor.newBuilder(WatchGrpc.SERVICE_NAME)
            .setSchemaDescriptor(WatchGrpc.getServiceDescriptor().getSchemaDescriptor())
            .addMethod(WATCH)
            .build();
    return ServerServiceDefinition.builder(descriptor).addMethod(WATCH, this::watch).build();
  }

  private ServerCall.Listener<WatchRequest> watch(
      ServerCall<WatchRequest, WatchFrame> call, Metadata headers) {
    boolean progress = AFTER_EVENTS.equals(headers.get(PROGRESS));
    return ServerCalls.<WatchRequest, WatchFrame>asyncBidiStreamingCall(
            observer ->
                new WatchCall(this, (ServerCallStreamObserver<WatchFrame>) observer, progress))
        .startCall(progress ? confirmingProgress(call) : call, headers);
  }

  private static <Q, R> ServerCall<Q, R> confirmingProgress(ServerCall<Q, R> call) {
    return new SimpleForwardingServerCall<>(call) {
      @Override
      public void sendHeaders(Metadata headers) {
        headers.put(PROGRESS, AFTER_EVENTS);
        super.sendHeaders(headers);
      }
    };
  }

  /** Where a stream of that loop sends the events that a crowd gets. */
  Executor fanOutOf(Executor loop) {
    return loop instanceof EventLoop ? fanOuts.computeIfAbsent(loop, FanOut::new) : loop;
  }

  WatchService watches() {
    return watches;
  }

  MemoryBudget budget() {
    return budget;
  }

  int responseBytesMax() {
    return responseBytesMax;
  }

  /** The header for a revision; the last one is kept, since all watchers of a batch need it. */
  ResponseHeader header(long revision) {
    Header last = lastHeader;
    if (last.revision != revision || revision == 0) {
      last = new Header(revision, Responses.header(watches.header(revision)));
      lastHeader = last;
    }
    return last.message;
  }

  private record Header(long revision, ResponseHeader message) {}
}
