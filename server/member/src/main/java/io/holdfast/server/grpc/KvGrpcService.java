package io.holdfast.server.grpc;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.CompactionRequest;
import io.holdfast.api.etcdserverpb.CompactionResponse;
import io.holdfast.api.etcdserverpb.DeleteRangeRequest;
import io.holdfast.api.etcdserverpb.DeleteRangeResponse;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.PutResponse;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RangeStreamResponse;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.api.etcdserverpb.TxnResponse;
import io.holdfast.server.grpc.memory.CallMemory;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.service.KeyValueService;
import java.util.ArrayList;
import java.util.List;

/** {@code etcdserverpb.KV}. Range is bound by hand, because it returns a {@link RangeFrame}. */
final class KvGrpcService implements KVGrpc.AsyncService, BindableService {
  private static final MethodDescriptor<RangeRequest, RangeFrame> RANGE =
      KVGrpc.getRangeMethod().toBuilder(
              KVGrpc.getRangeMethod().getRequestMarshaller(), new RangeFrame.FrameMarshaller())
          .build();

  private final KeyValueService keyValues;
  private final int requestBytesMax;
  private final MemoryBudget budget;

  KvGrpcService(KeyValueService keyValues, int requestBytesMax, MemoryBudget budget) {
    this.budget = budget;
    this.keyValues = keyValues;
    this.requestBytesMax = requestBytesMax;
  }

  @Override
  public ServerServiceDefinition bindService() {
    List<ServerMethodDefinition<?, ?>> methods =
        new ArrayList<>(KVGrpc.bindService(this).getMethods());
    methods.removeIf(method -> method.getMethodDescriptor().equals(KVGrpc.getRangeMethod()));
    methods.add(ServerMethodDefinition.create(RANGE, ServerCalls.asyncUnaryCall(this::sendRange)));
    return ReadableRequests.withMethods(KVGrpc.getServiceDescriptor(), methods);
  }

  /** The use cases on behalf of the call that is being handled. */
  private KeyValueService keyValues() {
    return keyValues(false)
        .writing(WriteHeaders.exemptions(), WriteHeaders.message(), WriteHeaders.notes());
  }

  /** Only a range that stands alone can be cut short: its response says that there is more. */
  private KeyValueService keyValues(boolean paged) {
    KeyValueService own = keyValues.as(Credential.current().caller());
    return CallMemory.ofResponse()
        .map(
            memory ->
                paged ? memory : new ResponseMemory(memory.reservation(), ResponseMemory.WHOLE))
        .map(own::within)
        .orElse(own);
  }

  private void sendRange(RangeRequest request, StreamObserver<RangeFrame> observer) {
    boolean inProcess = CallMemory.isOfGateway();
    Answers.send(
        observer,
        () -> keyValues(true).range(Requests.range(request), request.getSerializable()),
        (header, result) -> new RangeFrame(header, result, inProcess));
  }

  @Override
  public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> observer) {
    try {
      new RangeStreaming(
              keyValues.as(Credential.current().caller()),
              budget,
              request,
              requestBytesMax,
              (ServerCallStreamObserver<RangeStreamResponse>) observer)
          .start();
    } catch (RuntimeException e) {
      observer.onError(Failures.of(e));
    }
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> observer) {
    Answers.send(observer, () -> keyValues().put(Requests.put(request)), Responses::put);
  }

  @Override
  public void deleteRange(
      DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> observer) {
    Answers.send(
        observer,
        () -> keyValues().deleteRange(Requests.deleteRange(request)),
        Responses::deleteRange);
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
    Answers.send(observer, () -> keyValues().txn(Requests.txn(request)), Responses::txn);
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> observer) {
    Answers.send(
        observer,
        () -> keyValues().compact(request.getRevision(), request.getPhysical()),
        (header, nothing) -> CompactionResponse.newBuilder().setHeader(header).build());
  }
}
