package io.holdfast.config.core;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.keys.Layers;
import io.holdfast.config.core.keys.Retention;
import io.holdfast.config.core.keys.Retention.Accident;
import io.holdfast.config.core.keys.Retention.Past;
import io.holdfast.config.core.keys.SourceKeys;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.rollout.OverlayGate;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.shared.internal.ClusterListener;
import io.holdfast.driver.shared.internal.Failures;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Watches an application's layers, and protects it if the store is replaced or loses data. Nothing
 * is passed on from a store with the wrong name, and lost keys that {@link Retention} keeps are
 * added back. When the list of shared layers changes, the watch is reopened, so that the new layers
 * arrive at one revision. Thread-safe; the receiver is called with this object's lock held.
 */
final class StoreWatch {
  private static final System.Logger LOG = Loggers.named("StoreWatch");
  static final long REJECTED_SECONDS = 15;
  private static final long RETRY_MILLIS_MIN = 2000;

  /** Receives the keys that are in effect. */
  interface Receiver extends WatchListener {
    /**
     * Called before each full listing or batch of watch events is delivered, with all keys that are
     * in effect after it.
     */
    void onSource(SourceKeys source);

    /**
     * Passes on the period, set by the store, over which instances spread their status reports; see
     * {@link ClusterListener#onReportSpread}.
     */
    default void onReportSpread(long millis) {}

    /**
     * Called when the connected store's name differs from the one in the application's settings. A
     * full listing is delivered once a store with the right name is reached.
     */
    void onWrongStore(String reason);

    /**
     * Returns the properties of the keys that this receiver has been given so far or, before the
     * first listing, those from the local cache.
     */
    ConfigSnapshot stored();
  }

  private final Connection connection;
  private final SourceSettings settings;
  private final OverlayGate gate;
  private final Receiver receiver;
  private final LayerSelection selection;
  private final AccidentLog log;
  private final Bytes nameKey;

  /**
   * How many times in a row the keys were read from a store whose name differs from the one in the
   * application's settings.
   */
  private int wrongListings;

  private boolean hasDelivered;
  private Retention retention;
  private Attempt current;

  StoreWatch(Connection connection, SourceSettings settings, OverlayGate gate, Receiver receiver) {
    this.connection = connection;
    this.settings = settings;
    this.gate = gate;
    this.receiver = receiver;
    this.selection = new LayerSelection(settings.layers());
    this.log = new AccidentLog(String.join(", ", connection.endpoints()));
    this.nameKey = settings.layers().storeNameKey();
  }

  /** Watches until the connection is closed. The receiver has the cached values by now. */
  synchronized void start() {
    ConfigSnapshot cached = receiver.stored();
    selection.follow(cached.source().find(selection.listKey()));
    retention = new Retention(selection.watched(), settings.retains(), cached);
    open();
  }

  private synchronized void open() {
    current = new Attempt();
    current.watch = connection.watchAll(selection.ranges(), current);
  }

  /** Returns the layers of the latest list of shared layers that is known. */
  Layers layers() {
    return selection.listed();
  }

  /**
   * Also watches the layers of a rollout's list, until it is stored or {@link #exclude} is called.
   *
   * @return completes once the receiver has their keys; fails if the store denies access to them
   */
  synchronized CompletableFuture<Void> include(String run, Layers layers) {
    CompletableFuture<Void> loaded = selection.include(run, layers);
    if (!current.endIfOutdated() && !current.ended && current.delivered) {
      selection.loaded();
    }
    return loaded;
  }

  synchronized void exclude(String run) {
    selection.exclude(run);
    current.endIfOutdated();
  }

  /**
   * Finds out what a denied watch should leave out: the list itself, a layer that is no longer in
   * it, or a layer of a rollout.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The callback handles success and failure.
  private void examineDenial(Throwable denial) {
    CompletableFuture.completedFuture(RangeRequest.of(KeyRange.single(selection.listKey())))
        .thenCompose(request -> connection.async().range(request))
        .whenComplete(
            (found, failure) -> {
              synchronized (this) {
                if (failure != null && isDenial(Failures.known(failure))) {
                  selection.setListDenied(true);
                  reopenAfter(0);
                } else if ((failure == null && follows(found.keyValues()))
                    || selection.abandonTried(denial)) {
                  reopenAfter(0);
                } else {
                  refused(denial);
                }
              }
            });
  }

  /** A running instance ignores a missing list, because a rebuilt store also lacks the roles. */
  private boolean follows(List<KeyValue> list) {
    return (!hasDelivered || !list.isEmpty()) && selection.follow(list.stream().findAny());
  }

  private void refused(Throwable cause) {
    selection.setListDenied(false);
    reopenAfter(TimeUnit.SECONDS.toMillis(REJECTED_SECONDS));
    receiver.onClosed(Optional.of(cause));
  }

  private static boolean isDenial(Throwable failure) {
    return failure instanceof HoldfastException known
        && known.errorState() == ErrorState.PERMISSION_DENIED;
  }

  private void reopenAfter(long millis) {
    if (millis == 0) {
      // The application may keep the threads of the common pool busy.
      reopen();
    } else {
      CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS).execute(this::reopen);
    }
  }

  private void reopen() {
    try {
      open();
    } catch (HoldfastException closedMeanwhile) {
      LOG.log(System.Logger.Level.DEBUG, "cannot reopen the watch", closedMeanwhile);
    }
  }

  private static long retryMillis() {
    return ThreadLocalRandom.current().nextLong(RETRY_MILLIS_MIN, 2 * RETRY_MILLIS_MIN);
  }

  private boolean isExpectedName(KeyValue key) {
    return key.key().equals(nameKey)
        && settings.storeName().equals(Optional.of(key.value().asUtf8().strip()));
  }

  /**
   * The listener of one watch on the store; reopening the watch creates a new one. Its fields are
   * guarded by the lock of the enclosing {@link StoreWatch}.
   */
  private final class Attempt implements ClusterListener {
    /**
     * The listener calls that are queued while a request to the store is pending, because a
     * listener must not block.
     */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private final long formerCluster = retention.known().clusterId();
    private final Layers watched = selection.watched();
    private Watch watch;
    private Cluster cluster;
    private boolean delivered;
    private boolean asking;
    private boolean ended;

    private void inOrder(Runnable call) {
      synchronized (StoreWatch.this) {
        waiting.add(call);
        drain();
      }
    }

    private void drain() {
      while (!asking && !ended && !waiting.isEmpty()) {
        waiting.remove().run();
      }
    }

    private void end(long reopenMillis) {
      ended = true;
      watch.close();
      reopenAfter(reopenMillis);
    }

    /** Reopens the watch if other layers are needed now, and returns whether it has. */
    private boolean endIfOutdated() {
      boolean outdated =
          !ended
              && !Set.copyOf(watched.prefixes()).equals(Set.copyOf(selection.watched().prefixes()));
      if (outdated) {
        end(0);
      }
      return outdated;
    }

    @Override
    public boolean identifiesStore() {
      return settings.storeName().isPresent();
    }

    @Override
    public long formerCluster() {
      return formerCluster;
    }

    @Override
    public void onCluster(Cluster listed) {
      inOrder(() -> cluster = listed);
    }

    @Override
    public void onReportSpread(long millis) {
      inOrder(() -> receiver.onReportSpread(millis));
    }

    @Override
    public void onResync(WatchResync listing) {
      inOrder(() -> whenAdmitted(listing.revision(), () -> examine(listing)));
    }

    private void whenAdmitted(long revision, Runnable call) {
      CompletableFuture<Void> admitted = gate.admit(revision);
      if (admitted.isDone() && !admitted.isCompletedExceptionally()) {
        call.run();
      } else {
        after(admitted, call);
      }
    }

    /**
     * Runs {@code call} once {@code answer}, a request to the store, has completed. Watch events
     * that arrive meanwhile are queued. If the request fails, the watch is reopened, and reads all
     * keys again.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The future can be ignored, because its callback
    // handles both success and failure.
    private void after(CompletableFuture<?> answer, Runnable call) {
      asking = true;
      answer.whenComplete((done, failure) -> answered(call, failure));
    }

    private void examine(WatchResync listing) {
      if (settings.storeName().isPresent()
          && listing.keyValues().stream().noneMatch(StoreWatch.this::isExpectedName)) {
        leaveWrongStore();
        return;
      }
      cluster.prefer();
      retention.use(watched);
      Map<String, CompletableFuture<Past>> asked = new HashMap<>();
      retention
          .vanishedIn(listing.keyValues())
          .forEach(
              layer ->
                  asked.put(layer, new LayerHistory(connection, retention, layer).before(listing)));
      after(
          CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new)),
          () -> {
            Map<String, Past> pasts = new HashMap<>();
            asked.forEach((layer, past) -> pasts.put(layer, past.join()));
            passOn(withList(listing, pasts), pasts);
          });
    }

    private void answered(Runnable call, Throwable failure) {
      synchronized (StoreWatch.this) {
        asking = false;
        if (ended) {
          return;
        }
        if (failure != null) {
          end(retryMillis());
          receiver.onDisconnected(Failures.known(failure));
          return;
        }
        try {
          call.run();
          drain();
        } catch (RuntimeException | Error thrown) {
          onClosed(Optional.of(thrown));
        }
      }
    }

    /** Adds the last known list to a listing if that cannot have it, or the store has lost it. */
    private WatchResync withList(WatchResync listing, Map<String, Past> pasts) {
      boolean lost =
          settings.retains() && pasts.values().stream().anyMatch(past -> past != Past.HAD_KEYS);
      List<KeyValue> keys = new ArrayList<>(listing.keyValues());
      if (listIn(keys).isEmpty() && (lost || !selection.watchesList())) {
        retention.known().find(selection.listKey()).ifPresent(keys::add);
      }
      return new WatchResync(
          listing.revision(), listing.initial(), keys, List.of(), false, listing.storeReplaced());
    }

    private Optional<KeyValue> listIn(List<KeyValue> keys) {
      return keys.stream().filter(key -> key.key().equals(selection.listKey())).findAny();
    }

    private void passOn(WatchResync listing, Map<String, Past> pasts) {
      selection.follow(listIn(listing.keyValues()));
      if (endIfOutdated()) {
        return;
      }
      ConfigSnapshot before = receiver.stored();
      Retention.Step<KeyValue> step = retention.listed(listing, cluster.id(), pasts);
      // Also treat the store as replaced if this instance was connected to a store with the wrong
      // name in between. Its status report and schema may have been written to that store instead
      // of this one.
      boolean replaced =
          wrongListings > 0 || step.accident().equals(Optional.of(Accident.REPLACED));
      wrongListings = 0;
      receiver.onSource(retention.known());
      receiver.onResync(
          new WatchResync(
              listing.revision(), listing.initial(), step.items(), List.of(), false, replaced));
      delivered = true;
      hasDelivered = true;
      selection.loaded();
      log.followed(step.accident(), before, receiver.stored());
    }

    /**
     * Leaves a store with the wrong name. Tries each other endpoint at once, and then retries
     * periodically.
     */
    private void leaveWrongStore() {
      cluster.avoid();
      wrongListings++;
      boolean triedAll = wrongListings >= connection.endpoints().size();
      end(triedAll ? retryMillis() : 0);
      if (triedAll) {
        receiver.onWrongStore(
            log.wrongStore(
                settings.storeName().orElseThrow(),
                nameKey,
                retention.known().clusterId(),
                cluster.id()));
      }
    }

    @Override
    public void onEvents(WatchBatch batch) {
      inOrder(() -> whenAdmitted(batch.revision(), () -> apply(batch)));
    }

    private void apply(WatchBatch batch) {
      if (settings.storeName().isPresent()
          && batch.events().stream()
              .map(WatchEvent::keyValue)
              .anyMatch(key -> key.key().equals(nameKey) && !isExpectedName(key))) {
        leaveWrongStore();
        return;
      }
      if (changesLayers(batch)) {
        end(0);
        return;
      }
      ConfigSnapshot before = receiver.stored();
      Retention.Step<WatchEvent> step = retention.changed(batch);
      receiver.onSource(retention.known());
      receiver.onEvents(new WatchBatch(batch.revision(), step.items()));
      log.followed(step.accident(), before, receiver.stored());
    }

    private boolean changesLayers(WatchBatch batch) {
      return batch.events().stream()
          .filter(event -> event.keyValue().key().equals(selection.listKey()))
          .reduce((earlier, later) -> later)
          .map(
              last ->
                  selection.follow(
                      Optional.of(last.keyValue())
                          .filter(any -> last.type() == WatchEvent.Type.PUT)))
          .orElse(false);
    }

    @Override
    public void onConnected(String endpoint) {
      inOrder(() -> receiver.onConnected(endpoint));
    }

    @Override
    public void onDisconnected(HoldfastException cause) {
      inOrder(() -> receiver.onDisconnected(cause));
    }

    @Override
    public void onRetryFailed(HoldfastException cause) {
      inOrder(() -> receiver.onRetryFailed(cause));
    }

    @Override
    public void onClosed(Optional<Throwable> cause) {
      synchronized (StoreWatch.this) {
        if (!ended && cause.isPresent()) {
          ended = true;
          watch.close();
          if (isDenial(cause.get()) && selection.watchesList()) {
            examineDenial(cause.get());
          } else {
            refused(cause.get());
          }
        }
        ended = true;
      }
    }
  }
}
