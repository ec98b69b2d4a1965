package io.holdfast.server.transport.lease;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.transport.wire.PeerLeaseRequest;
import io.holdfast.server.transport.wire.PeerLeaseResponse;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Sends the requests of one kind that arise in one iteration of an event loop in one call, so none
 * waits for a timer or for an earlier call. Thread-safe.
 */
public final class LeaseBatch {
  private static final int LEASES_MAX = 256;
  private static final int MORE_BYTES_MAX = 256 << 10;

  private record Asked(long leaseId, CompletableFuture<PeerLeaseResponse> response) {}

  private final Function<PeerLeaseRequest, CompletionStage<PeerLeaseResponse>> leader;

  /** Guarded by this. */
  private List<Asked> waiting = new ArrayList<>();

  /**
   * @param leader makes one call
   */
  public LeaseBatch(Function<PeerLeaseRequest, CompletionStage<PeerLeaseResponse>> leader) {
    this.leader = leader;
  }

  /** Fails as the call does, or with TIMEOUT if that may have failed because of another lease. */
  public CompletionStage<PeerLeaseResponse> ask(long leaseId) {
    Executor eventLoop = ThreadExecutorMap.currentExecutor();
    return ask(leaseId, eventLoop == null ? Runnable::run : eventLoop);
  }

  CompletionStage<PeerLeaseResponse> ask(long leaseId, Executor later) {
    Asked asked = new Asked(leaseId, new CompletableFuture<>());
    boolean first;
    synchronized (this) {
      first = waiting.isEmpty();
      waiting.add(asked);
    }
    if (first) {
      try {
        later.execute(this::flush);
      } catch (RejectedExecutionException stopping) {
        flush();
      }
    }
    return asked.response;
  }

  private void flush() {
    List<Asked> all;
    synchronized (this) {
      all = waiting;
      waiting = new ArrayList<>();
    }
    for (int from = 0; from < all.size(); from += LEASES_MAX) {
      send(all.get(from), all.subList(from + 1, Math.min(all.size(), from + LEASES_MAX)));
    }
  }

  private void send(Asked first, List<Asked> more) {
    PeerLeaseRequest.Builder request = PeerLeaseRequest.newBuilder().setLeaseId(first.leaseId);
    more.forEach(one -> request.addMoreLeaseIds(one.leaseId));
    leader
        .apply(request.build())
        .whenComplete(
            (response, failure) -> {
              if (failure == null) {
                first.response.complete(response);
                more.forEach(one -> completeOrSend(one, response));
              } else {
                first.response.completeExceptionally(failure);
                more.forEach(
                    one -> one.response.completeExceptionally(EtcdError.TIMEOUT.asException()));
              }
            });
  }

  private void completeOrSend(Asked asked, PeerLeaseResponse batch) {
    if (batch.containsMore(asked.leaseId)) {
      asked.response.complete(batch.getMoreOrThrow(asked.leaseId));
    } else {
      send(asked, List.of());
    }
  }

  /**
   * The leader's response to a call. It fails if the first lease does. A further lease that fails,
   * or has too many keys to fit, is left out, and its own call gets its result.
   */
  public static CompletionStage<PeerLeaseResponse> answer(
      PeerLeaseRequest request, LongFunction<CompletionStage<PeerLeaseResponse>> each) {
    CompletionStage<PeerLeaseResponse> first = each.apply(request.getLeaseId());
    if (request.getMoreLeaseIdsCount() == 0) {
      return first;
    }
    More more = new More();
    CompletableFuture<?>[] all =
        request.getMoreLeaseIdsList().stream()
            .limit(LEASES_MAX)
            .map(
                id -> each.apply(id).handle((one, failure) -> failure == null && more.add(id, one)))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture<?>[]::new);
    return first.thenCombine(CompletableFuture.allOf(all), (own, done) -> more.with(own));
  }

  private static final class More {
    private final PeerLeaseResponse.Builder response = PeerLeaseResponse.newBuilder();
    private long bytes;

    synchronized boolean add(long leaseId, PeerLeaseResponse one) {
      boolean fits = bytes + one.getSerializedSize() <= MORE_BYTES_MAX;
      if (fits) {
        bytes += one.getSerializedSize();
        response.putMore(leaseId, one);
      }
      return fits;
    }

    synchronized PeerLeaseResponse with(PeerLeaseResponse first) {
      return response.mergeFrom(first).build();
    }
  }
}
