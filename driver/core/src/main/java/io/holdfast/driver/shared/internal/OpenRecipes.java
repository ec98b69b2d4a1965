package io.holdfast.driver.shared.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the open "recipes" of one connection, so that they can be closed together: its locks,
 * election candidates, service registrations and service lists. Thread-safe.
 */
public final class OpenRecipes {
  private static final System.Logger LOG = System.getLogger(OpenRecipes.class.getName());
  private static final long WAIT_SECONDS = 5;

  private final Map<Object, Runnable> closers = new ConcurrentHashMap<>();
  private volatile boolean closedWithConnection;
  private volatile Optional<String> instance = Optional.empty();

  /**
   * Returns the registry that tracks a connection's open locks, election candidates and service
   * registrations. A third-party {@link Connection} implementation has none. It gets a new
   * registry, whose entries are not closed with the connection.
   */
  public static OpenRecipes of(Connection connection) {
    try {
      return connection.unwrap(OpenRecipes.class);
    } catch (HoldfastException otherDriver) {
      return new OpenRecipes();
    }
  }

  /**
   * Sets the name of the application instance that owns the connection. Locks, candidates and
   * registrations write it into their keys' values.
   */
  public void belongTo(String name) {
    instance = Optional.of(name);
  }

  public Optional<String> instance() {
    return instance;
  }

  /**
   * Registers an open lock, candidate, registration or service list with the action that closes it.
   * The action may block; if several entries share one, it runs once.
   */
  public void add(Object recipe, Runnable closer) {
    closers.put(recipe, closer);
  }

  public void remove(Object recipe) {
    closers.remove(recipe);
  }

  /** Makes {@link #close} wait for a pending request that releases a key. */
  @SuppressWarnings("FutureReturnValueIgnored") // If the release fails, the key is still deleted
  // when its lease expires.
  public void addPending(CompletionStage<Void> request) {
    CompletableFuture<?> ended = request.exceptionally(failure -> null).toCompletableFuture();
    add(ended, ended::join);
    ended.thenRun(() -> remove(ended));
  }

  /**
   * Makes the connection's locks, candidates and registrations close when the connection does, as
   * when a container shuts the application down.
   */
  public void closeWithConnection() {
    closedWithConnection = true;
  }

  /** Called when the connection starts to close, while it can still send requests. */
  public void connectionCloses() {
    if (closedWithConnection) {
      close();
    }
  }

  /**
   * Closes all locks, candidates, registrations and service lists, waiting up to five seconds. They
   * close in parallel, because one may block on an unreachable store or a leader's task.
   */
  public void close() {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    try {
      while (!closers.isEmpty()) {
        for (Thread thread : startClosers()) {
          TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime());
        }
        if (deadlineNanos - System.nanoTime() <= 0) {
          LOG.log(
              System.Logger.Level.WARNING,
              "not all locks, elections and registrations were released within {0} s, because the"
                  + " store or a leader task did not respond; they expire with their leases",
              WAIT_SECONDS);
          return;
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private List<Thread> startClosers() {
    Map<Object, Runnable> open = new HashMap<>(closers);
    open.keySet().forEach(closers::remove);
    List<Thread> threads = new ArrayList<>();
    for (Runnable closer : Set.copyOf(open.values())) {
      Thread thread = new Thread(closer, "holdfast-release");
      thread.setDaemon(true);
      thread.start();
      threads.add(thread);
    }
    return threads;
  }
}
