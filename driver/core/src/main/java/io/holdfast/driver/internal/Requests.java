package io.holdfast.driver.internal;

import io.grpc.MethodDescriptor;
import io.holdfast.api.etcdserverpb.CompactionRequest;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrantRequest;
import io.holdfast.api.etcdserverpb.LeaseGrantResponse;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveRequest;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveResponse;
import io.holdfast.api.etcdserverpb.LeaseRevokeRequest;
import io.holdfast.api.etcdserverpb.LeaseRevokeResponse;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.DeleteResult;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.PutResult;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.driver.internal.failover.CallKind;
import io.holdfast.driver.internal.observe.ObservedRequest;
import io.holdfast.driver.internal.observe.Observers;
import io.holdfast.driver.internal.observe.RequestName;
import io.holdfast.driver.internal.wire.Page;
import io.holdfast.driver.internal.wire.RawRangeResponse;
import io.holdfast.driver.internal.wire.Wire;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Every request of the protocol that the driver makes; answers complete on transport threads. */
final class Requests {
  private final Caller caller;
  private final Wire wire;
  private final RenewalStream renewals;

  /** The endpoint of every request; empty if there are several. */
  private final String onlyEndpoint;

  Requests(Caller caller, Wire wire) {
    this.caller = caller;
    this.wire = wire;
    this.renewals = new RenewalStream(caller);
    this.onlyEndpoint = caller.endpoints().size() == 1 ? caller.endpoints().names().get(0) : "";
  }

  <Q, A> CompletableFuture<A> call(
      RequestName name, MethodDescriptor<Q, A> method, Q request, CallKind kind) {
    return callInParts(name, method, List.of(request), kind);
  }

  /** Sends a request, and has it observed by whoever looks. */
  <Q, A> CompletableFuture<A> callInParts(
      RequestName name, MethodDescriptor<Q, A> method, List<Q> parts, CallKind kind) {
    return observed(
        name, () -> caller.call(method, parts, kind, caller.settings().requestTimeout()));
  }

  private <A> CompletableFuture<A> observed(
      RequestName name, Supplier<CompletableFuture<A>> request) {
    ObservedRequest observed = Observers.begin(name, onlyEndpoint);
    try {
      return observed.until(request.get());
    } catch (RuntimeException | Error unsent) {
      observed.ended(unsent);
      throw unsent;
    }
  }

  /** Asks for one key; whoever gets the answer has {@link Wire} decode it. */
  CompletableFuture<RawRangeResponse> get(Bytes key) {
    return read(RequestName.GET, RangeRequest.of(KeyRange.single(key)));
  }

  /** Asks for a range; whoever gets the answer has {@link Wire} decode it. */
  CompletableFuture<RawRangeResponse> range(RangeRequest request) {
    return read(RequestName.RANGE, request);
  }

  /** The same, decoded on the transport thread: for small answers of which something depends. */
  CompletableFuture<Page> page(RangeRequest request) {
    return range(request).thenApply(wire::page);
  }

  /** Reads one page of each of several ranges, all at once. */
  CompletableFuture<Map<KeyRange, Page>> pages(List<RangeRequest> reads) {
    Map<KeyRange, Page> pages = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            reads.stream()
                .map(read -> page(read).thenAccept(page -> pages.put(read.range(), page)))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> pages);
  }

  private CompletableFuture<RawRangeResponse> read(RequestName name, RangeRequest request) {
    return call(name, RawRangeResponse.METHOD, wire.range(request), CallKind.REPEATABLE);
  }

  /** Reads page after page; completes with the revision and the store that all of them show. */
  CompletableFuture<PagedRange> forEachPage(
      RangeRequest request, Consumer<List<KeyValue>> page, Executor pageExecutor) {
    return forEachPage(new PagedRange(request, caller.settings().pageSize()), page, pageExecutor);
  }

  CompletableFuture<PagedRange> forEachPage(
      PagedRange pages, Consumer<List<KeyValue>> page, Executor pageExecutor) {
    return nextPage(pages, page, Observers.inCallersContext(pageExecutor));
  }

  private CompletableFuture<RawRangeResponse> readPage(PagedRange pages) {
    return range(pages.nextRequest())
        .exceptionallyCompose(
            failure ->
                pages.shrinksAfter(failure)
                    ? readPage(pages)
                    : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<PagedRange> nextPage(
      PagedRange pages, Consumer<List<KeyValue>> page, Executor pageExecutor) {
    return readPage(pages)
        .thenComposeAsync(
            undecoded -> {
              Page answer = wire.page(undecoded);
              boolean more = pages.hasMoreAfter(answer);
              page.accept(answer.result().keyValues());
              return more
                  ? nextPage(pages, page, pageExecutor)
                  : CompletableFuture.completedFuture(pages);
            },
            pageExecutor);
  }

  /** Sends as many reads as there are endpoints, since an error does not name its cluster. */
  @SuppressWarnings("FutureReturnValueIgnored") // The next step meets the same failure.
  void learnClusters(KeyRange readable, Runnable next) {
    RangeRequest request = RangeRequest.of(readable).countOnly();
    CompletableFuture.allOf(
            Stream.generate(() -> range(request))
                .limit(caller.endpoints().size())
                .toArray(CompletableFuture<?>[]::new))
        .whenComplete((done, failure) -> next.run());
  }

  CompletableFuture<PutResult> put(PutRequest request) {
    return call(RequestName.PUT, KVGrpc.getPutMethod(), wire.put(request), CallKind.ONCE)
        .thenApply(wire::put);
  }

  CompletableFuture<DeleteResult> delete(DeleteRequest request) {
    return call(
            RequestName.DELETE, KVGrpc.getDeleteRangeMethod(), wire.delete(request), CallKind.ONCE)
        .thenApply(wire::delete);
  }

  CompletableFuture<TxnResult> txn(TxnRequest request) {
    return call(
            RequestName.TXN,
            KVGrpc.getTxnMethod(),
            wire.txn(request),
            isReadOnly(request) ? CallKind.REPEATABLE : CallKind.ONCE)
        .thenApply(wire::txn);
  }

  private static boolean isReadOnly(Operation operation) {
    return operation instanceof RangeRequest
        || operation instanceof TxnRequest txn
            && txn.success().stream().allMatch(Requests::isReadOnly)
            && txn.failure().stream().allMatch(Requests::isReadOnly);
  }

  CompletableFuture<Long> compact(long revision) {
    if (revision <= 0) {
      return CompletableFuture.failedFuture(
          HoldfastException.invalidArgument("the revision must be at least 1, but is " + revision));
    }
    CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).build();
    return call(RequestName.COMPACT, KVGrpc.getCompactMethod(), request, CallKind.ONCE)
        .thenApply(response -> response.getHeader().getRevision());
  }

  /** Repeatable: a lease granted twice is one that nobody keeps alive, and it expires. */
  CompletableFuture<LeaseGrantResponse> grantLease(long ttlSeconds) {
    return call(
        RequestName.LEASE,
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build(),
        CallKind.REPEATABLE);
  }

  /** One renewal on a stream of its own, so that each may go to another endpoint. */
  CompletableFuture<LeaseKeepAliveResponse> keepLeaseAlive(long id, Duration timeout) {
    return observed(RequestName.KEEP_ALIVE, () -> renewAlone(id, timeout));
  }

  /** The same, with its first attempt on the stream. On the timer's thread. */
  CompletableFuture<LeaseKeepAliveResponse> keepLeaseAliveInBatch(
      long id, Duration attemptTimeout, Duration timeout) {
    long beginNanos = System.nanoTime();
    return observed(
        RequestName.KEEP_ALIVE,
        () ->
            renewals
                .renew(id, attemptTimeout, timeout)
                .<CompletableFuture<LeaseKeepAliveResponse>>map(
                    first ->
                        first.orElse(
                            failure -> {
                              Duration left = timeout.minusNanos(System.nanoTime() - beginNanos);
                              return left.isNegative()
                                  ? CompletableFuture.failedFuture(failure)
                                  : renewAlone(id, left);
                            }))
                .orElseGet(() -> renewAlone(id, timeout)));
  }

  private CompletableFuture<LeaseKeepAliveResponse> renewAlone(long id, Duration timeout) {
    return caller.call(
        LeaseGrpc.getLeaseKeepAliveMethod(),
        List.of(LeaseKeepAliveRequest.newBuilder().setID(id).build()),
        CallKind.URGENT,
        timeout);
  }

  RenewalStream renewals() {
    return renewals;
  }

  /** Repeatable: a lease that is gone cannot be revoked again. */
  CompletableFuture<LeaseRevokeResponse> revokeLease(long id) {
    return call(
        RequestName.REVOKE,
        LeaseGrpc.getLeaseRevokeMethod(),
        LeaseRevokeRequest.newBuilder().setID(id).build(),
        CallKind.REPEATABLE);
  }
}
