package io.holdfast.driver.internal;

import io.grpc.Status;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.internal.failover.FailoverPolicy.Choice;
import io.holdfast.driver.internal.observe.Observers;
import io.holdfast.driver.internal.thread.SerialExecutor;
import io.holdfast.driver.internal.wire.Changes;
import io.holdfast.driver.internal.wire.EventAssembler;
import io.holdfast.driver.internal.wire.Page;
import io.holdfast.driver.internal.wire.RangeMerger;
import io.holdfast.driver.internal.wire.StreamProgress;
import io.holdfast.driver.internal.wire.WatchMessage;
import io.holdfast.driver.internal.wire.Wire;
import io.holdfast.driver.shared.internal.ClusterListener;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.UrgentListener;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * A watch that outlives its streams.
 *
 * <p>Everything here happens in one serial order on callback threads: messages, broken streams,
 * timers and the listener's calls are tasks of {@link #serial}. So there are no locks, and while
 * the listener is busy no further message is asked for. A stream that was given up may still have
 * tasks queued; its number tells them from those of the present one.
 *
 * <pre>
 * begin --listing wanted--> list --> onResync --> open stream --created--> events ...
 *   |                        ^                        |                      |
 *   +------- otherwise ------|------------------------+                      |
 *                            +-- compacted --+-- broken: pause, open again --+
 *                            +-- another store answers now
 * </pre>
 *
 * <p>Several ranges share one stream, with a watcher for each: see {@link Merging}.
 */
final class ManagedWatch implements Watch {
  /**
   * How long held events wait for events that a probe has found, before everything is listed again.
   */
  private static final long EVENTS_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long HELD_BYTES_MAX = 64L << 20;
  private static final int LISTING_RETRIES = 3;

  private final Caller caller;
  private final Wire wire;
  private final Requests requests;
  private final WatchRequest request;

  /** In key order; the first is the request's own. */
  private final List<KeyRange> ranges;

  private final WatchListener listener;
  private final Consumer<ManagedWatch> onEnd;
  private final SerialExecutor serial;
  private final EventAssembler assembler = new EventAssembler();
  private final KnownKeys knownKeys;
  private final KnownStore knownStore;

  private volatile boolean closing;
  private volatile long nextRevision;
  private volatile boolean ended;
  private volatile WatchStream stream;
  private boolean listed;
  private boolean outage;
  private long outageNanos;
  private boolean interrupted;

  /** Whether a stream has stood: only then there is a crowd that may return together. */
  private boolean stood;

  private boolean storeReplaced;
  private int failures;
  private int refusals;
  private int signIns;
  private int timeouts;

  // Both null with a single range.
  private RangeMerger merger;
  private Merging merging;

  ManagedWatch(
      Caller caller,
      Wire wire,
      Requests requests,
      WatchRequest request,
      List<KeyRange> ranges,
      WatchListener listener,
      Consumer<ManagedWatch> onEnd) {
    this.caller = caller;
    this.wire = wire;
    this.requests = requests;
    this.request = request;
    this.ranges = ranges;
    this.listener = listener;
    this.onEnd = onEnd;
    this.serial = new SerialExecutor(caller.threads().callbacks());
    this.knownKeys = new KnownKeys(request);
    this.knownStore = new KnownStore(knownKeys, caller.settings().pageSize());
    this.nextRevision = request.fromRevision();
  }

  void start() {
    if (listener instanceof ClusterListener choosing) {
      caller.endpoints().clusters().chosenBy(choosing);
    }
    post(this::begin);
  }

  @Override
  public long nextRevision() {
    return nextRevision;
  }

  @Override
  public boolean isClosed() {
    return closing || ended;
  }

  @Override
  public void close() {
    stop();
    // Of several callers only the first changes anything.
    serial.execute(() -> end(Optional.empty()));
  }

  /** Nothing more is delivered. The listener is told of the end only by {@link #close}. */
  void stop() {
    closing = true;
    WatchStream open = stream;
    if (open != null) {
      open.cancel();
    }
  }

  /** Queues a step. A listener that throws ends the watch: nobody knows what it has missed. */
  void post(Runnable step) {
    serial.execute(
        () -> {
          if (ended || closing) {
            return;
          }
          try {
            step.run();
          } catch (RuntimeException | Error thrown) {
            end(Optional.of(thrown));
          }
        });
  }

  private void end(Optional<Throwable> cause) {
    if (ended) {
      return;
    }
    ended = true;
    WatchStream open = stream;
    stream = null;
    if (open != null) {
      open.cancel();
    }
    onEnd.accept(this);
    listener.onClosed(cause);
  }

  private void begin() {
    if (request.listFirst() && !listed) {
      list();
    } else {
      openStream();
    }
  }

  // The whole state.

  private void list() {
    list(0);
  }

  private void list(int retries) {
    List<KeyValue> found = new ArrayList<>();
    RangeRequest everything = RangeRequest.of(request.range());
    if (knownStore.isKnown() || retries > 0) {
      // A member that lags would take the listener back to what it has left behind.
      everything = everything.consistency(Consistency.LINEARIZABLE);
    }
    PagedRange pages = new PagedRange(everything, ranges, caller.settings().pageSize());
    if (retries == 0 && caller.settings().isSticky()) {
      pages.expectOneMember();
    }
    requests
        .forEachPage(pages, found::addAll, Runnable::run)
        .whenComplete(
            (listing, failure) -> {
              if (failure == null) {
                post(() -> resynced(listing, found));
              } else {
                post(
                    () ->
                        listingFailed(
                            Errors.naming(pages.current(), Failures.known(failure)), retries));
              }
            });
  }

  /** A compaction, a lagging member or another cluster between two pages is no outage. */
  private void listingFailed(HoldfastException failure, int retries) {
    ErrorState state = failure.errorState();
    // Another cluster may have compacted the revision of the first page, or not have reached it.
    boolean lacksRevision = state == ErrorState.COMPACTED || state == ErrorState.FUTURE_REVISION;
    if (retries < LISTING_RETRIES
        && listener instanceof ClusterListener
        && (state == ErrorState.STORE_REPLACED || lacksRevision)) {
      requests.learnClusters(request.range(), () -> post(() -> list(retries + 1)));
    } else if (retries < LISTING_RETRIES && lacksRevision) {
      list(retries + 1);
    } else {
      failed(failure, this::list);
    }
  }

  private void resynced(PagedRange listing, List<KeyValue> found) {
    boolean initial = request.listFirst() && !listed;
    boolean replaced =
        storeReplaced
            || knownStore.isContradictedBy(listing)
            || knownKeys.contradict(found, nextRevision);
    WatchResync resync =
        knownKeys.resync(listing.revision(), nextRevision, initial, replaced, found);
    knownStore.note(listing.clusterId(), listing.revision());
    merger = ranges.size() > 1 ? new RangeMerger(ranges, found) : null;
    listed = true;
    storeReplaced = false;
    interrupted = false;
    nextRevision = listing.revision() + 1;
    if (listener instanceof ClusterListener choosing) {
      choosing.onCluster(caller.endpoints().clusters().cluster(listing.clusterId()));
    }
    listener.onResync(resync);
    openStream();
  }

  /** Reads everything again, from a store that knows nothing of the revisions seen so far. */
  private void replaced(WatchStream from) {
    storeReplaced = true;
    listAgain(from);
  }

  private void listAgain(WatchStream from) {
    stream = null;
    from.cancel();
    list();
  }

  // The stream.

  private void openStream() {
    Choice<Endpoint> choice = caller.endpoints().choose(System.nanoTime());
    if (choice.waitNanos() > 0) {
      later(this::openStream, choice.waitNanos());
    } else {
      caller
          .token()
          .whenComplete(
              (token, failure) -> {
                if (failure == null) {
                  post(() -> openStream(choice.member(), token));
                } else {
                  post(() -> failed(Failures.known(failure), this::openStream));
                }
              });
    }
  }

  private void openStream(Endpoint chosen, Optional<String> token) {
    assembler.reset();
    Endpoint endpoint = caller.endpoints().afterSignIn(chosen);
    WatchStream opened = new WatchStream(this, caller, endpoint, token);
    stream = opened;
    if (merger != null) {
      merger.restart(nextRevision - 1);
      merging = new Merging(opened);
    }
    opened.open(wire.watch(request, nextRevision), merging != null);
    for (KeyRange further : ranges.subList(1, ranges.size())) {
      opened.send(wire.watch(WatchRequest.of(further), nextRevision));
    }
    if (closing) {
      opened.cancel();
    }
  }

  boolean isUrgent() {
    return listener instanceof UrgentListener;
  }

  /** Continues at the member that requests use now. The listener sees no outage. */
  void move(WatchStream from) {
    if (from.equals(stream)) {
      stream = null;
      from.cancel();
      interrupted = true;
      openStream();
    }
  }

  WatchMessage read(InputStream message) throws IOException {
    return wire.watched(message, nextRevision);
  }

  /** One message of a stream. */
  void received(WatchStream from, WatchMessage message) {
    if (from != stream) {
      return;
    }
    if (!caller.endpoints().clusters().admit(from.endpoint(), message.header().getClusterId())) {
      from.leaveMember();
      broken(from, Clusters.FOREIGN);
    } else if (knownStore.isOther(message.header())) {
      replaced(from);
    } else if (message.isCancelled()) {
      cancelled(from, message);
    } else if (merging != null) {
      merging.received(message);
    } else if (message.isCreated()) {
      created(from, message.header());
    } else {
      if (message.hasEvents()) {
        events(message);
      } else {
        progressed(message.header().getRevision());
      }
      knownStore.note(message.header());
      from.requestNext();
    }
  }

  private void created(WatchStream from, ResponseHeader header) {
    from.established();
    if (interrupted && knownStore.isKnown()) {
      List<RangeRequest> questions =
          ranges.stream().map(range -> knownStore.question(range, nextRevision)).toList();
      ask(from, header, questions, knownStore::isContradictedBy);
    } else if (nextRevision > 1 && header.getRevision() >= nextRevision) {
      ask(
          from,
          header,
          List.of(KnownStore.historyBefore(request.range(), nextRevision)),
          (range, answer) -> false);
    } else {
      connected(from, header);
    }
  }

  /** Asks whether this is still the same store with its history, before any event is taken. */
  private void ask(
      WatchStream from,
      ResponseHeader header,
      List<RangeRequest> questions,
      BiPredicate<KeyRange, Page> isContradiction) {
    requests
        .pages(questions)
        .whenComplete(
            (answers, failure) ->
                post(
                    () -> {
                      if (from != stream) {
                        return;
                      }
                      if (failure != null) {
                        unrecognised(from, header, Failures.known(failure));
                      } else if (answers.entrySet().stream()
                          .anyMatch(one -> isContradiction.test(one.getKey(), one.getValue()))) {
                        replaced(from);
                      } else {
                        connected(from, header);
                      }
                    }));
  }

  private void unrecognised(WatchStream from, ResponseHeader header, HoldfastException failure) {
    if (failure.errorState() != ErrorState.FUTURE_REVISION
        && failure.isTransient()
        && !caller.settings().requireLeader()) {
      // Some go on where no quorum can answer.
      connected(from, header);
    } else {
      readFailed(from, failure);
    }
  }

  /** A linearizable read at a revision that this watch has seen has failed. */
  private void readFailed(WatchStream from, HoldfastException failure) {
    if (failure.errorState() == ErrorState.FUTURE_REVISION) {
      replaced(from);
    } else if (failure.errorState() == ErrorState.COMPACTED) {
      listAgain(from);
    } else {
      stream = null;
      from.cancel();
      failed(failure, this::openStream);
    }
  }

  private void connected(WatchStream from, ResponseHeader header) {
    if (nextRevision == 0) {
      nextRevision = header.getRevision() + 1;
    }
    knownStore.note(header);
    if (outage) {
      outage = false;
      Observers.watchResumed(from.endpoint().name(), System.nanoTime() - outageNanos);
    }
    interrupted = false;
    stood = true;
    refusals = 0;
    signIns = 0;
    timeouts = 0;
    listener.onConnected(from.endpoint().name());
    from.requestNext();
    if (merging != null) {
      from.detectProgress();
      merging.advance();
    }
  }

  private void events(WatchMessage message) {
    failures = 0;
    assembler.add(message.changes(), message.isFragment()).ifPresent(this::deliver);
  }

  private void deliver(Changes changes) {
    failures = 0;
    WatchBatch batch = new WatchBatch(changes.revision(changes.size() - 1), changes.events());
    nextRevision = batch.revision() + 1;
    knownKeys.note(changes);
    listener.onEvents(batch);
  }

  /** Nothing happened up to this revision: a watch of quiet keys must not fall behind history. */
  private void progressed(long revision) {
    failures = 0;
    if (revision >= nextRevision) {
      nextRevision = revision + 1;
    }
    listener.onProgress(nextRevision - 1);
  }

  private void cancelled(WatchStream from, WatchMessage message) {
    stream = null;
    from.cancel();
    if (message.compactRevision() > 0) {
      list();
      return;
    }
    KeyRange range = merging == null ? request.range() : merging.rangeOf(message);
    over(from, WatchStream.cancelStatus(message.cancelReason(), range), range);
  }

  /** A stream ended by itself. */
  void broken(WatchStream from, Status status) {
    if (from != stream) {
      return;
    }
    stream = null;
    if (from.livedLong()) {
      failures = 0;
    }
    countTimeout(from.hasTimedOut());
    over(from, status, request.range());
  }

  /** Other clients keep their token: they may read without the quorum that a sign-in needs. */
  private void countTimeout(boolean late) {
    if (late && listener instanceof ClusterListener && ++timeouts >= caller.endpoints().size()) {
      timeouts = 0;
      caller.doubtToken();
    }
  }

  private void over(WatchStream from, Status status, KeyRange range) {
    Failure failure = Failure.of(status);
    boolean signIn = from.isTokenWanted(failure);
    if (signIn) {
      caller.forgetToken(from.token());
    }
    boolean refused =
        !from.isEstablished()
            && failure.executed() == Failure.Executed.NO
            && (signIn || failure.next() == Failure.Next.ELSEWHERE);
    if (refused && (signIn ? signIns++ : refusals++) < caller.endpoints().size()) {
      // Another member may well serve it: so far nothing is wrong with the store.
      openStream();
    } else {
      failed(
          Errors.naming(range, Caller.failure(status, from.endpoint().name())), this::openStream);
    }
  }

  /** Tries again after a pause, unless trying again cannot help. */
  private void failed(HoldfastException cause, Runnable retry) {
    interrupted = true;
    boolean waiting = caller.isStillWaitingAfter(cause);
    countTimeout(!waiting && cause.reason() == ErrorReason.SLOW_RESPONSE);
    if (Errors.isPermanent(cause.errorState())) {
      end(Optional.of(cause));
      return;
    }
    long pauseNanos =
        caller
            .policy()
            .timeouts()
            .watchPauseNanos(stood ? failures : failures + 1, ThreadLocalRandom.current());
    failures += waiting ? 0 : 1;
    if (!outage) {
      outage = true;
      outageNanos = System.nanoTime();
      List<String> tried = cause.endpoints();
      Observers.watchInterrupted(
          tried.isEmpty() ? "" : tried.get(tried.size() - 1), cause.errorState());
      listener.onDisconnected(cause);
    } else {
      listener.onRetryFailed(cause);
    }
    later(retry, waiting ? 0 : pauseNanos);
  }

  private void later(Runnable step, long nanos) {
    try {
      caller.threads().timer().schedule(() -> post(step), nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      end(Optional.empty());
    }
  }

  /**
   * One stream with several watchers. The order of the responses shows the range of each ID and of
   * a refusal. It finds out when the events that the merger holds back are complete.
   */
  private final class Merging {
    private final WatchStream from;

    /** The IDs of the watchers created so far, in the order of the ranges. */
    private final List<Long> ids = new ArrayList<>();

    private long requestedRevision;
    private long probedRevision;
    private boolean timerSet;

    Merging(WatchStream from) {
      this.from = from;
    }

    KeyRange rangeOf(WatchMessage message) {
      int index = message.isCreated() ? ids.size() : ids.indexOf(message.watchId());
      return index >= 0 && index < ranges.size() ? ranges.get(index) : request.range();
    }

    void received(WatchMessage message) {
      if (message.isCreated()) {
        createNext(message);
        return;
      }
      if (message.hasEvents() && merger.heldBytes() > HELD_BYTES_MAX) {
        listAgain(from);
        return;
      }
      // No message is requested between the last creation and the check of the store.
      boolean connected = ids.size() == ranges.size();
      int range = ids.indexOf(message.watchId());
      if (message.hasEvents()) {
        if (listener instanceof ClusterListener reporting) {
          reporting.onReportSpread(message.spreadMillis());
        }
        merger.add(range, message.changes(), message.isFragment());
      } else if (range >= 0) {
        merger.progressed(range, message.header().getRevision());
      } else if (connected) {
        merger.allProgressed(message.header().getRevision());
      }
      from.requestNext();
      if (connected) {
        knownStore.note(message.header());
        advance();
      }
    }

    private void createNext(WatchMessage created) {
      ids.add(created.watchId());
      if (ids.size() == ranges.size()) {
        created(from, created.header());
      } else {
        from.requestNext();
      }
    }

    void advance() {
      merger.take().ifPresent(ManagedWatch.this::deliver);
      if (merger.complete() >= nextRevision) {
        progressed(merger.complete());
      }
      if (merger.heldBytes() > 0) {
        // Queued behind the next message, which usually is the progress notification.
        post(this::confirm);
      }
    }

    private boolean awaits(long revision) {
      return from.equals(stream) && nextRevision <= revision;
    }

    private void confirm() {
      long revision = merger.latest();
      if (!awaits(revision)) {
        return;
      }
      if (from.progress() == StreamProgress.UNRELIABLE) {
        probe();
        return;
      }
      if (from.progress() == StreamProgress.ON_REQUEST && requestedRevision < revision) {
        requestedRevision = revision;
        from.requestProgress();
      }
      if (!timerSet) {
        timerSet = true;
        later(() -> progressDue(revision), from.progressWaitNanos());
      }
    }

    /** Servers send no progress while a watcher is catching up, nor do they make up for it. */
    private void progressDue(long revision) {
      timerSet = false;
      if (awaits(revision)) {
        probe();
      } else {
        confirm();
      }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles both outcomes.
    private void probe() {
      if (!awaits(probedRevision)) {
        long revision = merger.latest();
        probedRevision = revision;
        requests
            .pages(merger.probes())
            .whenComplete((pages, failure) -> post(() -> probed(revision, pages, failure)));
      }
    }

    private void probed(long revision, Map<KeyRange, Page> pages, Throwable failure) {
      if (!awaits(revision)) {
        return;
      }
      if (failure != null) {
        readFailed(from, Failures.known(failure));
      } else if (pages.values().stream().anyMatch(page -> knownStore.isOther(page.clusterId()))) {
        replaced(from);
      } else {
        merger.probed(revision, pages);
        advance();
        if (awaits(revision)) {
          later(() -> eventsDue(revision), EVENTS_WAIT_NANOS);
        }
      }
    }

    /** Some versions of etcd lose a deletion at the revision of a compaction. */
    private void eventsDue(long revision) {
      if (awaits(revision)) {
        listAgain(from);
      }
    }
  }
}
