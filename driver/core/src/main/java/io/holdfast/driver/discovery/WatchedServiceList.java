package io.holdfast.driver.discovery;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.shared.internal.OpenRecipes;
import io.holdfast.driver.shared.internal.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The {@link ServiceList} that a watch keeps current. Only the watch's callbacks change the list of
 * instances; any thread may read it.
 */
final class WatchedServiceList implements ServiceList {
  private static final System.Logger LOG = System.getLogger(WatchedServiceList.class.getName());

  private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A reported failure. The sequence number orders failures that have the same timestamp. */
  private record Failure(long number, long nanos) {}

  private final Connection connection;
  private final Bytes prefix;
  private final ServiceListener listener;
  private final Duration ttl;
  private final OpenRecipes recipes;
  private final CountDownLatch listed = new CountDownLatch(1);
  private volatile Optional<Instant> staleSince = Optional.of(Instant.now());
  private volatile List<ServiceInstance> instances = List.of();
  private volatile Optional<Watch> watch = Optional.empty();

  private final Map<ServiceInstance, Failure> failures = new HashMap<>();

  private long failureCount;
  private int turn;

  WatchedServiceList(Connection connection, Bytes prefix, ServiceListener listener, Duration ttl) {
    this.connection = connection;
    this.prefix = prefix;
    this.listener = listener;
    this.ttl = ttl;
    this.recipes = OpenRecipes.of(connection);
  }

  void follow(Watch opened) {
    watch = Optional.of(opened);
    recipes.add(this, this::close);
  }

  WatchListener watcher() {
    return new Watcher();
  }

  @Override
  public List<ServiceInstance> instances() {
    return instances;
  }

  @Override
  public Optional<Instant> staleSince() {
    return staleSince;
  }

  @Override
  public boolean awaitListing(Duration timeout) throws InterruptedException {
    Threads.checkMayBlock(connection);
    return listed.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
  }

  @Override
  public synchronized Optional<ServiceInstance> next() {
    return inTurn(instances);
  }

  private Optional<ServiceInstance> inTurn(List<ServiceInstance> choice) {
    if (choice.isEmpty()) {
      return Optional.empty();
    }
    turn = turn == Integer.MAX_VALUE ? 0 : turn + 1;
    return Optional.of(choice.get(turn % choice.size()));
  }

  @Override
  public synchronized Optional<ServiceInstance> leastRecentlyFailed() {
    List<ServiceInstance> present = instances;
    failures.values().removeIf(failure -> System.nanoTime() - failure.nanos() >= FAILURE_NANOS);
    long oldest = present.stream().mapToLong(this::lastFailure).min().orElse(0);
    return inTurn(present.stream().filter(one -> lastFailure(one) == oldest).toList());
  }

  private long lastFailure(ServiceInstance instance) {
    Failure last = failures.get(instance);
    return last == null ? 0 : last.number();
  }

  @Override
  public synchronized void reportFailure(ServiceInstance instance) {
    if (instances.contains(instance)) {
      failures.put(instance, new Failure(++failureCount, System.nanoTime()));
    }
  }

  private synchronized void replace(List<ServiceInstance> present) {
    instances = present;
    failures.keySet().retainAll(present);
  }

  @Override
  public void close() {
    recipes.remove(this);
    watch.ifPresent(Watch::close);
  }

  /**
   * Tracks the instances stored under the prefix. For one lease TTL after a long outage (the grace
   * period), an instance whose key disappears stays listed, because it may only have lost its
   * lease.
   */
  private final class Watcher implements WatchListener {
    private final Map<Bytes, ServiceInstance> found = new TreeMap<>();

    /**
     * The keys of the service instances that have not registered again since the store came back
     * from a long outage. If such a key is deleted within one lease TTL of reconnecting, the
     * instance stays in the list until that TTL is over.
     */
    private final Set<Bytes> unconfirmed = new HashSet<>();

    /**
     * The keys that were deleted soon after an outage, and whose instances stay listed for now
     * because they may register again.
     */
    private final Set<Bytes> vanished = new HashSet<>();

    private long disconnectedNanos;
    private int gracePeriods;

    @Override
    public synchronized void onEvents(WatchBatch batch) {
      for (WatchEvent event : batch.events()) {
        if (event.type() == WatchEvent.Type.DELETE) {
          deleted(event.keyValue().key());
        } else {
          unconfirmed.remove(event.keyValue().key());
          read(event.keyValue());
        }
      }
      tell();
    }

    @Override
    public synchronized void onResync(WatchResync resync) {
      connected(resync.storeReplaced());
      List.copyOf(found.keySet()).forEach(this::deleted);
      resync.keyValues().forEach(this::read);
      if (listed.getCount() > 0) {
        replace(List.copyOf(found.values()));
        listed.countDown();
        call(() -> listener.onChange(instances));
      } else {
        tell();
      }
    }

    private void deleted(Bytes key) {
      if (unconfirmed.contains(key)) {
        vanished.add(key);
      } else {
        found.remove(key);
      }
    }

    /**
     * Handles a new connection. After an outage of at least half a lease TTL, or if the store was
     * replaced, the known instances stay listed for one more TTL so that they can register again.
     */
    private void connected(boolean storeReplaced) {
      boolean wasStale = staleSince.isPresent();
      staleSince = Optional.empty();
      if (storeReplaced
          || (wasStale && System.nanoTime() - disconnectedNanos >= ttl.toNanos() / 2)) {
        unconfirmed.addAll(found.keySet());
      }
      if ((storeReplaced || wasStale) && !unconfirmed.isEmpty()) {
        int period = ++gracePeriods;
        Threads.later(ttl.toMillis(), () -> endGraceOnCallbackThread(period));
      }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The read's result is unused: the read is sent
    // only so that endGrace runs on one of the connection's callback threads.
    private void endGraceOnCallbackThread(int period) {
      connection.async().get(prefix).whenComplete((nothing, failure) -> endGrace(period));
    }

    private synchronized void endGrace(int period) {
      if (period == gracePeriods && staleSince.isEmpty()) {
        found.keySet().removeAll(vanished);
        vanished.clear();
        unconfirmed.clear();
        tell();
      }
    }

    private void read(KeyValue stored) {
      vanished.remove(stored.key());
      try {
        found.put(stored.key(), InstanceFormat.read(prefix, stored));
      } catch (HoldfastException unusable) {
        found.remove(stored.key());
        call(() -> listener.onUnusable(unusable));
      }
    }

    private void tell() {
      List<ServiceInstance> present = List.copyOf(found.values());
      if (!present.equals(instances)) {
        replace(present);
        call(() -> listener.onChange(present));
      }
    }

    @Override
    public synchronized void onConnected(String endpoint) {
      connected(false);
    }

    @Override
    public void onDisconnected(HoldfastException cause) {
      markStale();
    }

    @Override
    public void onClosed(Optional<Throwable> cause) {
      markStale();
      call(() -> listener.onClosed(cause));
    }

    /** Calls the listener and logs its exception, so that the list keeps being updated. */
    private void call(Runnable told) {
      try {
        told.run();
      } catch (RuntimeException thrown) {
        LOG.log(
            System.Logger.Level.WARNING,
            "a listener of the services at "
                + prefix
                + " threw an exception; the list is still updated",
            thrown);
      }
    }

    private synchronized void markStale() {
      if (staleSince.isEmpty()) {
        disconnectedNanos = System.nanoTime();
        staleSince = Optional.of(Instant.now());
      }
    }
  }
}
