package io.holdfast.server.grpc;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.grpc.listener.CallLoop;
import io.holdfast.server.grpc.memory.CallMemory;
import io.holdfast.server.grpc.memory.WatchMemory;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.watch.EventSequence;
import io.holdfast.server.watch.WatchBatch;
import io.holdfast.server.watch.WatchMessage;
import io.holdfast.server.watch.WatchSink;
import io.holdfast.server.watch.WatchStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * One Watch call: a client's connection end of a {@link WatchStream}.
 *
 * <p>Messages arrive on the thread that applies entries, which has better things to do than to
 * encode them: they are queued, and encoded and sent on the call's own event loop. While the queue
 * is large, the client does not read or the {@link WatchMemory} has no room, {@link #isReady} is
 * false and the hub holds events back; and no further request is taken from a client that does not
 * read, so that answers to requests cannot pile up either.
 *
 * <p>Events that need the store are read by a worker, one part whenever the client has taken the
 * one before ({@link EventParts}); the messages behind them wait.
 */
final class WatchCall implements StreamObserver<WatchRequest>, WatchSink {
  private static final System.Logger LOG = System.getLogger(WatchCall.class.getName());
  private static final SparseLog CANCELLATIONS = SparseLog.of(LOG);
  private static final int QUEUE_BYTES_MAX = 1024 * 1024;
  private static final int QUEUE_ENTRY_BYTES = 64;
  private static final int SLICE_BYTES = 64 * 1024;

  /** What may be on its way to the client before events are held back. */
  private static final int UNSENT_BYTES_MAX = MemoryPlan.ofProcess().streamBufferBytes();

  /** What gRPC clients accept by default, less room for a response's other fields. */
  private static final int CLIENT_MESSAGE_BYTES = (4 << 20) - 128;

  /** From so many watchers of the same events on, an application's stream is one of a crowd. */
  private static final int CROWD_MIN = 100;

  /** With three members, about 200 instances then report in a second. */
  private static final int REPORT_MILLIS_EACH = 15;

  private static final int REPORT_MILLIS_MAX = 60_000;

  /** A message whose events are being sent in parts. */
  private record Transfer(WatchMessage message, long revision, EventParts parts) {}

  private final WatchGrpcService service;
  private final ServerCallStreamObserver<WatchFrame> observer;
  private final WatchResponses responses;
  private final WatchMemory memory;
  private final WatchStream stream;
  private final int messageBytesMax;

  /** Where everything happens but what the hub calls. */
  private final Executor loop;

  /** Watchers that were cancelled from here, until the hub's last message for them has come. */
  private final Set<Long> aborted = new HashSet<>();

  /** Null while there is none. */
  private Transfer transfer;

  /** Whether the client has asked for the stream's progress after events. */
  private final boolean progressAfterEvents;

  private boolean progressOwed;
  private boolean sentEvents;
  private boolean readsPart;
  private boolean firstPart;
  private boolean requestOwed;
  private boolean ended;

  private final Object lock = new Object();
  private final Deque<WatchMessage> queue = new ArrayDeque<>();

  /** About what the queue holds in memory; goes back to nothing when it is empty. */
  private long queueBytes;

  private WatchBatch lastBatch;
  private boolean scheduled;
  private boolean waitsInCrowd;
  private boolean turnedAway;

  WatchCall(
      WatchGrpcService service,
      ServerCallStreamObserver<WatchFrame> observer,
      boolean progressAfterEvents) {
    this.progressAfterEvents = progressAfterEvents;
    this.service = service;
    this.observer = observer;
    this.loop = CallLoop.current();
    this.messageBytesMax =
        CallMemory.isOfGateway()
            ? Integer.MAX_VALUE
            : Math.max(CLIENT_MESSAGE_BYTES, service.responseBytesMax());
    this.responses = new WatchResponses(service, observer);
    this.memory = new WatchMemory(service.budget(), loop, this::tellStreamIfTurnedAway);
    observer.disableAutoRequest();
    observer.setOnReadyThreshold(UNSENT_BYTES_MAX);
    observer.setOnReadyHandler(() -> loop.execute(this::readyAgain));
    observer.setOnCancelHandler(() -> loop.execute(this::end));
    observer.setOnCloseHandler(() -> loop.execute(this::end));
    this.stream = service.watches().open(Credential.current()::caller, this);
    observer.request(1);
  }

  @Override
  public boolean isMerged() {
    return progressAfterEvents;
  }

  @Override
  public void onNext(WatchRequest request) {
    loop.execute(() -> handle(request));
  }

  @Override
  public void onError(Throwable cause) {
    loop.execute(this::end);
  }

  /** The client has nothing more to ask, but goes on listening until it hangs up. */
  @Override
  public void onCompleted() {}

  private void handle(WatchRequest request) {
    if (ended) {
      return;
    }
    try {
      switch (request.getRequestUnionCase()) {
        case CREATE_REQUEST -> {
          responses.expectCreation(request.getCreateRequest().getFragment());
          stream.create(Requests.watch(request.getCreateRequest()));
        }
        case CANCEL_REQUEST -> stream.cancel(request.getCancelRequest().getWatchId());
        case PROGRESS_REQUEST -> stream.requestProgress();
        case REQUESTUNION_NOT_SET -> {
          // A request of a kind that is not known here; etcd ignores it too.
        }
      }
    } catch (RuntimeException e) {
      fail(Failures.of(e));
      return;
    }
    requestOwed = true;
    requestIfOwed();
  }

  private void requestIfOwed() {
    if (requestOwed && !ended && transfer == null && observer.isReady()) {
      requestOwed = false;
      observer.request(1);
    }
  }

  private void readyAgain() {
    requestIfOwed();
    readPart();
    tellStreamIfTurnedAway();
  }

  private void fail(StatusRuntimeException failure) {
    end();
    observer.onError(failure);
  }

  private void end() {
    if (!ended) {
      ended = true;
      stream.close();
      synchronized (lock) {
        queue.clear();
        emptied();
      }
      memory.close();
      if (transfer != null) {
        transfer.parts.close();
      }
    }
  }

  @Override
  public boolean isReady() {
    synchronized (lock) {
      boolean ready = hasRoom();
      turnedAway |= !ready;
      return ready;
    }
  }

  private boolean hasRoom() {
    return !memory.isWaiting() && queueBytes < QUEUE_BYTES_MAX && observer.isReady();
  }

  @Override
  public boolean reserve(WatchBatch batch) {
    synchronized (lock) {
      boolean reserved = memory.reserve(batch);
      turnedAway |= !reserved;
      return reserved;
    }
  }

  @Override
  public long batchBytesMax() {
    return memory.batchBytesMax();
  }

  @Override
  public void deliver(WatchMessage message) {
    boolean ofCrowd = message instanceof WatchMessage.Events events && isOfCrowd(events);
    synchronized (lock) {
      queue.add(message);
      queueBytes += QUEUE_ENTRY_BYTES;
      // Watchers that get the same batch get it one after the other: it is counted once.
      if (message instanceof WatchMessage.Events events && events.batch() != lastBatch) {
        lastBatch = events.batch();
        queueBytes += lastBatch.sizeBytes();
      }
      if (scheduled || (ofCrowd && waitsInCrowd)) {
        return;
      }
      waitsInCrowd |= ofCrowd;
      scheduled = !ofCrowd;
    }
    if (ofCrowd) {
      service.fanOutOf(loop).execute(this::drainInCrowd);
    } else {
      stream.busy();
      loop.execute(this::drain);
    }
  }

  private boolean isOfCrowd(WatchMessage.Events events) {
    return progressAfterEvents && events.batch().audience() >= CROWD_MIN;
  }

  /** A later message may have taken the events along. */
  private void drainInCrowd() {
    synchronized (lock) {
      waitsInCrowd = false;
      if (scheduled || queue.isEmpty()) {
        return;
      }
      scheduled = true;
    }
    stream.busy();
    drain();
  }

  private void emptied() {
    queueBytes = 0;
    lastBatch = null;
  }

  private void drain() {
    if (sendSlice()) {
      loop.execute(this::drain);
      return;
    }
    requestIfOwed();
    tellStreamIfTurnedAway();
    stream.idle();
  }

  /**
   * Sends some of what is queued, no more than the processor's caches hold: what is sent goes to
   * the network before the next slice is encoded, and its buffers are used again.
   *
   * @return whether there may be more to send at once
   */
  private boolean sendSlice() {
    int bytes = 0;
    while (bytes < SLICE_BYTES && transfer == null) {
      WatchMessage message;
      synchronized (lock) {
        message = queue.poll();
        if (message == null && !progressOwed) {
          scheduled = false;
          emptied();
          return false;
        }
      }
      if (message == null) {
        // The notification joins the queue, and leaves in the same write as the events.
        progressOwed = false;
        stream.requestProgress();
      } else if (!ended) {
        boolean events =
            message instanceof WatchMessage.Events || message instanceof WatchMessage.StoredEvents;
        sentEvents |= events;
        // A client that resumes gets events before it has created its last watcher.
        progressOwed |=
            progressAfterEvents
                && (events || (sentEvents && message instanceof WatchMessage.Created));
        bytes += send(message);
      }
    }
    return transfer == null;
  }

  private void tellStreamIfTurnedAway() {
    synchronized (lock) {
      if (!turnedAway || !hasRoom()) {
        return;
      }
      turnedAway = false;
    }
    if (!ended) {
      stream.ready();
    }
  }

  /** Returns about how many bytes were sent. */
  private int send(WatchMessage message) {
    if (!aborted.isEmpty() && aborted.contains(message.watchId())) {
      skip(message);
    } else if (message instanceof WatchMessage.Events events) {
      return sendEvents(events);
    } else if (message instanceof WatchMessage.StoredEvents stored) {
      beginTransfer(stored, stored.revision(), stored.events(), stored.previousWanted());
    } else if (message instanceof WatchMessage.Ended over) {
      fail(Failures.of(over.reason()));
    } else {
      responses.sendNews(message);
    }
    return QUEUE_ENTRY_BYTES;
  }

  private int sendEvents(WatchMessage.Events events) {
    WatchBatch batch = events.batch();
    boolean oversized =
        batch.sizeBytes() > messageBytesMax && !responses.allowsFragments(events.watchId());
    if (oversized || (batch.readsStore(events.previousWanted()) && batch.encoded(true).isEmpty())) {
      beginTransfer(events, events.revision(), batch, events.previousWanted());
      return QUEUE_ENTRY_BYTES;
    }
    long spreadMillis = isOfCrowd(events) ? (long) batch.audience() * REPORT_MILLIS_EACH : 0;
    int bytes = responses.sendEvents(events, Math.min(spreadMillis, REPORT_MILLIS_MAX));
    release(events);
    return bytes;
  }

  private void release(WatchMessage message) {
    if (message instanceof WatchMessage.Events events) {
      memory.release(events.batch());
    }
  }

  private void beginTransfer(
      WatchMessage message, long revision, EventSequence events, boolean withPrevious) {
    long watchId = message.watchId();
    transfer =
        new Transfer(
            message,
            revision,
            new EventParts(
                events,
                withPrevious,
                responses.allowsFragments(watchId),
                responses.fragmentBytesMax(watchId, revision),
                messageBytesMax,
                service.budget(),
                service.watches().storeReader()));
    firstPart = true;
    readPart();
  }

  private void readPart() {
    if (transfer != null && !readsPart && !ended && observer.isReady()) {
      readsPart = true;
      transfer.parts.next().whenCompleteAsync(this::partRead, loop);
    }
  }

  private void partRead(EventParts.Part part, Throwable failure) {
    readsPart = false;
    if (!ended && failure == null) {
      sendPart(part);
    }
    transfer.parts.close();
    if (!ended && failure != null) {
      abort(Causes.unwrap(failure));
    }
    if (ended) {
      return;
    }
    if (failure == null && !part.last()) {
      readPart();
      return;
    }
    release(transfer.message);
    transfer = null;
    stream.busy();
    drain();
  }

  private void sendPart(EventParts.Part part) {
    boolean whole = firstPart && part.last();
    firstPart = false;
    if (whole
        && part.encoded().length <= MemoryBudget.SMALL_BYTES
        && transfer.message instanceof WatchMessage.Events events) {
      events.batch().keepEncoded(events.previousWanted(), part.encoded());
    }
    // The watcher's filters may have left nothing.
    if (part.encoded().length > 0) {
      long revision = part.last() || part.fragment() ? transfer.revision : part.lastRevision();
      responses.sendPart(transfer.message.watchId(), revision, part.fragment(), part.encoded());
    }
  }

  /** Ends the watcher whose events cannot be sent; or the stream, where trying again will help. */
  private void abort(Throwable cause) {
    long watchId = transfer.message.watchId();
    EtcdError error = cause instanceof StoreException refusal ? refusal.error() : null;
    if (error == EtcdError.COMPACTED) {
      responses.sendNews(new WatchMessage.Compacted(watchId, service.watches().compactRevision()));
    } else if (error == EtcdError.REVISION_TOO_LARGE) {
      // etcd's Go client does not show the reason.
      CANCELLATIONS.say(
          () -> "cancelled a watch at revision " + transfer.revision + ": " + error.text());
      responses.sendNews(new WatchMessage.Forbidden(watchId, transfer.revision, error));
    } else {
      if (error == null) {
        LOG.log(
            System.Logger.Level.WARNING,
            "closing a watch stream: cannot read its events: " + cause);
      }
      fail(Failures.of(EtcdError.WATCH_INTERRUPTED));
      return;
    }
    aborted.add(watchId);
    boolean gone;
    synchronized (lock) {
      gone = queue.stream().anyMatch(next -> next.watchId() == watchId && isLast(next));
    }
    if (!gone) {
      stream.cancel(watchId);
    }
  }

  private void skip(WatchMessage message) {
    release(message);
    if (isLast(message)) {
      aborted.remove(message.watchId());
    }
  }

  private static boolean isLast(WatchMessage message) {
    return message instanceof WatchMessage.Canceled
        || message instanceof WatchMessage.Compacted
        || message instanceof WatchMessage.Forbidden;
  }
}
