package io.holdfast.adapters.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.shared.internal.ServiceCache;
import io.holdfast.driver.shared.internal.StoreProgress;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The last known content of a watched list of services or instances. It comes from the local cache
 * if the store does not deliver the first listing in time. Thread-safe.
 */
final class KnownList<T> {
  private static final System.Logger LOG = System.getLogger(ServiceLists.class.getName());

  /**
   * How long to wait for an unreachable store before using the local cache. A store that is only
   * slow gets {@link #SECONDS_MAX} instead, because a cached list can be days old.
   */
  private static final int SECONDS_MIN = 2;

  private static final int SECONDS_MAX = 10;

  private final Connection connection;
  private final String title;
  private final String cacheName;
  private final ListFormat<T> format;
  private final CompletableFuture<Boolean> awaited = new CompletableFuture<>();

  /**
   * Completes when the list has been loaded, or waiting for it has been given up. It completes
   * asynchronously, so that callers' dependent stages do not run on the driver's callback thread.
   */
  private final CompletableFuture<Boolean> usable = awaited.thenApplyAsync(known -> known);

  private volatile Optional<List<T>> content = Optional.empty();

  private KnownList(Connection connection, String scope, String title, ListFormat<T> format) {
    this.connection = connection;
    this.title = title;
    this.cacheName = scope + " " + title;
    this.format = format;
  }

  /**
   * Creates a list and starts the timer after which, without an {@link #update}, it is read from
   * the local cache.
   *
   * @param scope separates the applications and profiles that might share a cache
   * @param title names the list in the cache and in the log
   */
  static <T> KnownList<T> await(
      Connection connection, String scope, String title, ListFormat<T> format) {
    KnownList<T> list = new KnownList<>(connection, scope, title, format);
    list.checkAfter(SECONDS_MIN, SECONDS_MIN);
    return list;
  }

  /**
   * Returns a future of the list's elements. It completes with an empty {@code Optional} if neither
   * the store nor the local cache has delivered the list in time.
   */
  CompletableFuture<Optional<List<T>>> content() {
    return usable.thenApply(known -> content);
  }

  synchronized void update(List<T> listed) {
    content = Optional.of(listed);
    awaited.complete(true);
    ServiceCache.of(connection).write(cacheName, format.write(listed));
  }

  private void checkAfter(int seconds, int waitedSeconds) {
    CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS)
        .execute(() -> check(waitedSeconds));
  }

  private void check(int waitedSeconds) {
    boolean last = waitedSeconds >= SECONDS_MAX;
    try {
      if (!awaited.isDone() && (last || isUnreachable())) {
        ServiceCache.of(connection).read(cacheName).map(format::read).ifPresent(this::useCached);
      }
    } catch (RuntimeException unusable) {
      // Log only the exception's class: its message may quote instance metadata.
      LOG.log(Level.WARNING, "ignoring the cached " + title + ": " + unusable.getClass().getName());
      awaited.complete(false);
    }
    if (last) {
      awaited.complete(false);
    } else if (!awaited.isDone()) {
      checkAfter(1, waitedSeconds + 1);
    }
  }

  private boolean isUnreachable() {
    try {
      return !connection.unwrap(StoreProgress.class).showsProgress();
    } catch (HoldfastException otherDriver) {
      return false;
    }
  }

  private synchronized void useCached(List<T> cached) {
    if (content.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "the store has not delivered the " + title + "; using the local cache until it does");
      content = Optional.of(cached);
      awaited.complete(true);
    }
  }
}
