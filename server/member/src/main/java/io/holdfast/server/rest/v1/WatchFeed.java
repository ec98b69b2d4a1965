package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchProgressRequest;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.mvccpb.Event;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.grpc.memory.GatewayCall;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.service.KeyValueService;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One watcher of the Watch service inside the process, on the event loop of a request. The next
 * message comes only when it is asked for, so a client that reads slowly holds events back in the
 * store's history, not in memory.
 *
 * <p>The values of a range come with their companions, which are in it. A single key is watched
 * alone, as whoever may read no more than it can; what its companion was is then read, and told in
 * the same form. A large revision comes in fragments.
 */
final class WatchFeed extends ClientCall.Listener<WatchResponse> {
  private static final long POLL_MILLIS = 20;

  private final Exchange exchange;
  private final GatewayCall memory;
  private final Consumer<WatchResponse> reader;
  private final Consumer<Throwable> onFailure;
  private ClientCall<WatchRequest, WatchResponse> call;
  private boolean wantsTypes = true;
  private boolean singleKey;
  private long timer = -1;
  private boolean closed;

  /** Whether the reader has the last message, and has not asked for the next one. */
  private boolean told;

  /** Whether the last message was a fragment. */
  private boolean inFragments;

  /**
   * The feed is closed with the request, or before a failure is reported.
   *
   * @param reader gets a cancellation only if that is for a compacted revision
   * @param onFailure also gets what the reader throws
   */
  WatchFeed(Exchange exchange, Consumer<WatchResponse> reader, Consumer<Throwable> onFailure) {
    this.exchange = exchange;
    this.memory = exchange.memory().newCall(ResponseMemory.WHOLE);
    this.reader = reader;
    this.onFailure = onFailure;
  }

  /** Does not read companions that the events lack. */
  WatchFeed withoutTypes() {
    wantsTypes = false;
    return this;
  }

  /** Starts at a revision; 0 is for what happens from now on. */
  WatchFeed open(KeyRange keys, long startRevision, boolean previousWanted) {
    singleKey = keys.rangeEnd().length == 0;
    call = exchange.start(WatchGrpc.getWatchMethod(), memory, this);
    call.sendMessage(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(ByteString.copyFrom(keys.start()))
                    .setRangeEnd(ByteString.copyFrom(keys.rangeEnd()))
                    .setStartRevision(startRevision)
                    .setFragment(true)
                    .setPrevKv(previousWanted))
            .build());
    exchange.onEnd(this::close);
    return this;
  }

  /** Runs an action periodically until the feed is closed. */
  void every(long millis, Runnable action) {
    if (!closed) {
      timer = exchange.vertx().setPeriodic(millis, tick -> action.run());
    }
  }

  /** Makes the watcher send a message without events as soon as it is up to date. */
  void pollProgress() {
    askProgress();
    every(POLL_MILLIS, this::askProgress);
  }

  /**
   * The reader has room for another message. More than one is never under way: the reader may say
   * so several times.
   */
  void next() {
    if (!closed && told) {
      told = false;
      memory.consumed();
      call.request(1);
    }
  }

  /** Asks where the watcher stands; answered only if it is up to date. */
  void askProgress() {
    if (!closed) {
      call.sendMessage(
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build());
    }
  }

  void close() {
    if (!closed) {
      closed = true;
      call.cancel("the client disconnected", null);
      exchange.memory().close(memory);
      exchange.vertx().cancelTimer(timer);
    }
  }

  @Override
  public void onMessage(WatchResponse message) {
    if (message.getCanceled() && message.getCompactRevision() == 0) {
      fail(Problem.ofCancelled(message.getCancelReason()));
      return;
    }
    List<KeyValue> values =
        message.getEventsList().stream()
            .filter(event -> event.getType() == Event.EventType.PUT)
            .map(Event::getKv)
            .filter(pair -> !KeyName.isCompanion(pair.getKey()))
            .toList();
    // A companion may be in another fragment than its key.
    boolean split = inFragments || message.getFragment();
    inFragments = message.getFragment();
    if (closed || !wantsTypes || !(singleKey || split) || values.isEmpty()) {
      tell(message);
    } else {
      addCompanions(message.toBuilder(), values.iterator());
    }
  }

  private void tell(WatchResponse message) {
    if (!closed) {
      told = true;
      try {
        reader.accept(message);
      } catch (RuntimeException failure) {
        close();
        onFailure.accept(failure);
      }
    }
  }

  /** Reads the companion as it was at each value's revision, one after the other. */
  private void addCompanions(WatchResponse.Builder message, Iterator<KeyValue> values) {
    if (!values.hasNext()) {
      tell(message.build());
      return;
    }
    KeyValue value = values.next();
    // The watch was authorized, which covers the companion; its token may have expired since.
    ByteString companion = value.getKey().concat(KeyName.companionSuffix());
    RangeQuery query =
        RangeQuery.builder(KeyRange.single(companion.toByteArray()))
            .revision(value.getModRevision())
            .build();
    KeyValueService store = exchange.useCases().keyValues().as(Caller.CLUSTER);
    exchange
        .here(CompletableFuture.completedStage(query).thenCompose(one -> store.range(one, true)))
        .whenComplete(
            (found, failure) -> {
              if (failure != null) {
                fail(failure);
              } else {
                for (io.holdfast.server.mvcc.KeyValue pair : found.body().keyValues()) {
                  message
                      .addEventsBuilder()
                      .getKvBuilder()
                      .setKey(companion)
                      .setValue(ByteString.copyFrom(pair.value()))
                      .setModRevision(pair.modRevision());
                }
                addCompanions(message, values);
              }
            });
  }

  private void fail(Throwable failure) {
    if (!closed) {
      close();
      onFailure.accept(failure);
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    fail(status.asRuntimeException());
  }
}
