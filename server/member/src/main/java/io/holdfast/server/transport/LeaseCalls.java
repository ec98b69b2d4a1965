package io.holdfast.server.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.holdfast.server.error.IndeterminateException;
import io.holdfast.server.transport.lease.LeaseBatch;
import io.holdfast.server.transport.wire.PeerLeaseRequest;
import io.holdfast.server.transport.wire.PeerLeaseResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** Questions about leases to the member that leads, over the connection to it. */
final class LeaseCalls implements LeaseAuthority {
  private static final long DEADLINE_MILLIS = 3_000;

  private final PeerCalls leader;
  private final LeaseBatch renewals =
      new LeaseBatch(request -> ask(PeerMethods.KEEP_LEASE_ALIVE, request));

  /** With authentication, each renewal is preceded by one of these. */
  private final LeaseBatch keys =
      new LeaseBatch(
          request ->
              ask(PeerMethods.LEASE_TIME_TO_LIVE, request.toBuilder().setKeys(true).build()));

  /**
   * @param channel to the leader; empty while there is no connection
   */
  LeaseCalls(Supplier<Optional<ManagedChannel>> channel) {
    leader = new PeerCalls(channel, DEADLINE_MILLIS);
  }

  @Override
  public CompletionStage<Long> keepAlive(long leaseId) {
    return renewals.ask(leaseId).thenApply(PeerLeaseResponse::getRemainingSeconds);
  }

  @Override
  public CompletionStage<Optional<LeaseTimes>> timeToLive(long leaseId, boolean keysWanted) {
    return (keysWanted
            ? keys.ask(leaseId)
            : ask(
                PeerMethods.LEASE_TIME_TO_LIVE,
                PeerLeaseRequest.newBuilder().setLeaseId(leaseId).build()))
        .thenApply(LeaseCalls::times);
  }

  /** The leader's side of {@link #keepAlive}. */
  static void answerKeepAlive(
      LeaseAuthority local, PeerLeaseRequest request, StreamObserver<PeerLeaseResponse> observer) {
    answer(request, observer, id -> local.keepAlive(id).thenApply(LeaseCalls::renewed));
  }

  /** The leader's side of {@link #timeToLive}. */
  static void answerTimeToLive(
      LeaseAuthority local, PeerLeaseRequest request, StreamObserver<PeerLeaseResponse> observer) {
    answer(
        request,
        observer,
        id -> local.timeToLive(id, request.getKeys()).thenApply(LeaseCalls::response));
  }

  private static void answer(
      PeerLeaseRequest request,
      StreamObserver<PeerLeaseResponse> observer,
      LongFunction<CompletionStage<PeerLeaseResponse>> each) {
    LeaseBatch.answer(request, each)
        .whenComplete(
            (response, failure) -> {
              if (failure == null) {
                observer.onNext(response);
                observer.onCompleted();
              } else {
                observer.onError(PeerCalls.status(failure).asRuntimeException());
              }
            });
  }

  private static PeerLeaseResponse renewed(long ttlSeconds) {
    return PeerLeaseResponse.newBuilder()
        .setFound(ttlSeconds > 0)
        .setRemainingSeconds(ttlSeconds)
        .build();
  }

  private static PeerLeaseResponse response(Optional<LeaseTimes> times) {
    PeerLeaseResponse.Builder response = PeerLeaseResponse.newBuilder().setFound(times.isPresent());
    times.ifPresent(
        known -> {
          response.setGrantedSeconds(known.grantedSeconds());
          response.setRemainingSeconds(known.remainingSeconds());
          known.keys().forEach(key -> response.addKeys(UnsafeByteOperations.unsafeWrap(key)));
        });
    return response.build();
  }

  private static Optional<LeaseTimes> times(PeerLeaseResponse response) {
    if (!response.getFound()) {
      return Optional.empty();
    }
    List<byte[]> keys = response.getKeysList().stream().map(ByteString::toByteArray).toList();
    return Optional.of(
        new LeaseTimes(response.getGrantedSeconds(), response.getRemainingSeconds(), keys));
  }

  /** A question that changes nothing or may be repeated: an unknown outcome is a time-out. */
  private CompletionStage<PeerLeaseResponse> ask(
      MethodDescriptor<PeerLeaseRequest, PeerLeaseResponse> method, PeerLeaseRequest request) {
    CompletableFuture<PeerLeaseResponse> answer = new CompletableFuture<>();
    leader
        .ask(method, request)
        .whenComplete(
            (response, failure) -> {
              if (failure instanceof IndeterminateException unknown) {
                answer.completeExceptionally(unknown.error().asException());
              } else if (failure != null) {
                answer.completeExceptionally(failure);
              } else {
                answer.complete(response);
              }
            });
    return answer;
  }
}
