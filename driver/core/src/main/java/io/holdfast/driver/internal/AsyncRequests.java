package io.holdfast.driver.internal;

import io.holdfast.driver.AsyncConnection;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.DeleteResult;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Lease;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.PutResult;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.driver.internal.observe.Observers;
import io.holdfast.driver.internal.thread.DriverThreads;
import io.holdfast.driver.internal.wire.RawRangeResponse;
import io.holdfast.driver.internal.wire.Wire;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.Stages;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** {@link Requests} for applications: what depends on the answers runs on callback threads. */
final class AsyncRequests implements AsyncConnection {
  private final StoreConnection connection;
  private final Requests requests;
  private final Wire wire;
  private final DriverThreads threads;

  AsyncRequests(StoreConnection connection, Requests requests, Wire wire, DriverThreads threads) {
    this.connection = connection;
    this.requests = requests;
    this.wire = wire;
    this.threads = threads;
  }

  @Override
  public CompletionStage<Optional<KeyValue>> get(Bytes key) {
    return decoded(requests.get(key), wire::first);
  }

  @Override
  public CompletionStage<RangeResult> range(RangeRequest request) {
    return decoded(requests.range(request), wire::range);
  }

  @Override
  public CompletionStage<Long> forEachPage(RangeRequest request, Consumer<List<KeyValue>> page) {
    PagedRange.checked(request);
    return onCallbackThread(
        requests.forEachPage(request, page, threads.callbacks()).thenApply(PagedRange::revision));
  }

  @Override
  public CompletionStage<PutResult> put(PutRequest request) {
    return onCallbackThread(requests.put(request));
  }

  @Override
  public CompletionStage<DeleteResult> delete(DeleteRequest request) {
    return onCallbackThread(requests.delete(request));
  }

  @Override
  public CompletionStage<TxnResult> txn(TxnRequest request) {
    return onCallbackThread(requests.txn(request));
  }

  @Override
  public CompletionStage<Lease> lease(Duration ttl, LeaseListener listener) {
    return onCallbackThread(connection.grant(ttl, listener));
  }

  @Override
  public CompletionStage<Long> compact(long revision) {
    return onCallbackThread(requests.compact(revision));
  }

  /** The same for answers that have to be decoded, which is done on the callback thread, too. */
  private <A> CompletionStage<A> decoded(
      CompletableFuture<RawRangeResponse> answer, Function<RawRangeResponse, A> decoder) {
    CompletableFuture<A> decoded = new CompletableFuture<>();
    onCallbackThread(answer)
        .whenComplete(
            (undecoded, failure) -> {
              if (failure == null) {
                decode(decoded, undecoded, decoder);
              } else {
                decoded.completeExceptionally(Failures.cause(failure));
              }
            });
    return decoded;
  }

  private static <A> void decode(
      CompletableFuture<A> decoded,
      RawRangeResponse undecoded,
      Function<RawRangeResponse, A> decoder) {
    A answer;
    try {
      answer = decoder.apply(undecoded);
    } catch (RuntimeException | Error unreadable) {
      decoded.completeExceptionally(unreadable);
      return;
    }
    decoded.complete(answer);
  }

  /**
   * A stage whose dependents never run on a transport thread, but in the caller's context, to which
   * their requests then belong, too.
   */
  private <A> CompletionStage<A> onCallbackThread(CompletableFuture<A> answer) {
    CompletableFuture<A> handedOver = new CompletableFuture<>();
    UnaryOperator<Runnable> context = Observers.callersContext();
    answer.whenComplete(
        (value, failure) ->
            threads.callBack(context.apply(() -> Stages.complete(handedOver, value, failure))));
    return handedOver;
  }
}
