package io.holdfast.config.core;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.keys.Retention;
import io.holdfast.config.core.keys.Retention.Accident;
import io.holdfast.config.core.keys.Retention.Past;
import io.holdfast.config.core.keys.SourceKeys;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.rollout.OverlayGate;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.shared.internal.ClusterListener;
import io.holdfast.driver.shared.internal.Failures;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Watches an application's layers, and protects it if the store is replaced or loses data. Nothing
 * is passed on from a store with the wrong name, and lost keys that {@link Retention} keeps are
 * added back. Thread-safe; the receiver is called with this object's lock held.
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
  private final Retention retention;
  private final AccidentLog log;
  private final Bytes nameKey;

  /**
   * How many times in a row the keys were read from a store whose name differs from the one in the
   * application's settings.
   */
  private int wrongListings;

  StoreWatch(Connection connection, SourceSettings settings, OverlayGate gate, Receiver receiver) {
    this.connection = connection;
    this.settings = settings;
    this.gate = gate;
    this.receiver = receiver;
    this.retention = new Retention(settings.layers(), settings.retains(), receiver.stored());
    this.log = new AccidentLog(String.join(", ", connection.endpoints()));
    this.nameKey = settings.layers().storeNameKey();
  }

  /** Watches until the connection is closed. */
  synchronized void open() {
    Attempt attempt = new Attempt();
    attempt.watch = connection.watchAll(settings.layers().ranges(), attempt);
  }

  private void reopenAfter(long millis) {
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS)
        .execute(
            () -> {
              try {
                open();
              } catch (HoldfastException closedMeanwhile) {
                LOG.log(System.Logger.Level.DEBUG, "cannot reopen the watch", closedMeanwhile);
              }
            });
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
    private Watch watch;
    private Cluster cluster;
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
            passOn(listing, pasts);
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

    private void passOn(WatchResync listing, Map<String, Past> pasts) {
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
      ConfigSnapshot before = receiver.stored();
      Retention.Step<WatchEvent> step = retention.changed(batch);
      receiver.onSource(retention.known());
      receiver.onEvents(new WatchBatch(batch.revision(), step.items()));
      log.followed(step.accident(), before, receiver.stored());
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
          end(TimeUnit.SECONDS.toMillis(REJECTED_SECONDS));
          receiver.onClosed(cause);
        }
        ended = true;
      }
    }
  }
}
