package io.holdfast.config.core;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.keys.SourceKeys;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.formats.saved.SavedFile.UnusableException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Writes changed values to the local cache, at most twice a second. In an application with live
 * updates, values are written only once the <em>follower</em>, the code that applies changes to
 * beans, has accepted them. Otherwise all values are written. Thread-safe; only {@link #write} and
 * {@link #close} wait for the disk.
 */
public final class ValueSaver implements AutoCloseable {
  private static final System.Logger LOG = Loggers.named("ValueSaver");
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * How long to wait for a CDI or Spring container to validate values before they are cached. After
   * that, the application is assumed to have no container.
   */
  private static final long START_MINUTES = 5;

  /**
   * Who decides which values may be cached. {@code FOLLOWER} is the code that applies changes to
   * beans: only values that it accepts are cached. {@code FOLLOWER_TO_COME} waits for that code to
   * be registered. With {@code NOBODY}, all values are cached.
   */
  private enum Judge {
    NOBODY,
    FOLLOWER_TO_COME,
    FOLLOWER
  }

  private final SavedValues file;
  private final CacheEncryption encryption;

  /** Held while the file is written, and taken before this object's own lock. */
  private final Object writing = new Object();

  private final CompletableFuture<Boolean> timeout = new CompletableFuture<>();
  private Judge judge = Judge.NOBODY;

  /**
   * The latest values that arrived during startup, before the code that validates and applies
   * changes was registered. They are cached if that never happens.
   */
  private Optional<ConfigSnapshot> heldBack = Optional.empty();

  /** The values that are not saved yet. */
  private Optional<ConfigSnapshot> unsaved = Optional.empty();

  /** The latest values that were accepted for the cache. */
  private Optional<ConfigSnapshot> lastGood = Optional.empty();

  /** The values that the file has, or is about to get. */
  private ConfigSnapshot filed = ConfigSnapshot.EMPTY;

  /**
   * The latest snapshot in which stored keys had changed without changing any property. It is
   * cached instead of an accepted snapshot that has the same property values.
   */
  private Optional<ConfigSnapshot> refreshed = Optional.empty();

  /** The values from before a restore or mass deletion; the next write keeps a copy of them. */
  private Optional<ConfigSnapshot> previous = Optional.empty();

  private long savedAtNanos = System.nanoTime() - PAUSE_NANOS;

  /**
   * Whether the last write failed, so that a full disk is logged only once. Guarded by {@link
   * #writing}.
   */
  private boolean failing;

  /**
   * The values from before a restore or mass deletion that still have to be backed up before the
   * cache file is overwritten. Guarded by {@link #writing}.
   */
  private Optional<ConfigSnapshot> unkept = Optional.empty();

  ValueSaver(SavedValues file) {
    this.file = file;
    this.encryption = file.followCredentials();
  }

  /** Reads the local cache. An unusable file is logged, and treated as absent. */
  synchronized Optional<SavedValues.Saved> read() {
    try {
      Optional<SavedValues.Saved> saved = file.read();
      saved.ifPresent(found -> filed = found.snapshot());
      return saved;
    } catch (UnusableException | IOException unusable) {
      LOG.log(
          System.Logger.Level.WARNING,
          "ignoring the local cache {0}: {1}",
          file,
          unusable.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Suspends writes to the cache while the application starts, because values that make the start
   * fail must not be cached. Writes resume when the application begins to validate changes itself
   * ({@link #leaveToFollower}), or after a timeout.
   */
  synchronized void awaitFollower() {
    judge = Judge.FOLLOWER_TO_COME;
    // Resume writes after the timeout if the application never begins to validate changes. If it
    // does, leaveToFollower() completes this future early, which cancels the timer. A pending timer
    // would keep an undeployed application in memory.
    timeout
        .completeOnTimeout(true, START_MINUTES, TimeUnit.MINUTES)
        .thenRun(this::doWithoutFollower);
  }

  private synchronized void doWithoutFollower() {
    if (judge == Judge.FOLLOWER_TO_COME) {
      judge = Judge.NOBODY;
      heldBack.ifPresent(this::save);
      heldBack = Optional.empty();
    }
  }

  /**
   * Declares that the application validates changes itself. From now on, values are cached only
   * when it accepts them with {@link #save}, and no longer when they arrive through {@link #offer}.
   */
  public synchronized void leaveToFollower() {
    judge = Judge.FOLLOWER;
    timeout.complete(false);
    heldBack = Optional.empty();
  }

  /**
   * Takes new values from the store. Caches them, unless the application has live updates and must
   * first accept them through {@link #save}.
   */
  synchronized void offer(ConfigSnapshot snapshot) {
    refreshed = Optional.empty();
    if (judge == Judge.NOBODY) {
      save(snapshot);
    } else if (judge == Judge.FOLLOWER_TO_COME) {
      heldBack = Optional.of(snapshot);
    }
  }

  /**
   * Handles a snapshot in which stored keys have changed but no property has. It is written to the
   * cache if the application has already accepted the same property values.
   */
  synchronized void refresh(ConfigSnapshot stored) {
    refreshed = Optional.of(stored);
    lastGood.filter(good -> hasSameValues(good, stored)).ifPresent(this::save);
  }

  private static boolean hasSameValues(ConfigSnapshot first, ConfigSnapshot second) {
    return first.differences(second).stream().noneMatch(name -> first.differsIn(name, second));
  }

  /** Caches accepted values, without the changes of a rollout, which may still be rolled back. */
  public synchronized void save(ConfigSnapshot inEffect) {
    ConfigSnapshot snapshot =
        refreshed
            .filter(later -> hasSameValues(inEffect.stored(), later))
            .orElse(inEffect.stored());
    if (inEffect.beneath().isPresent() && hidesUntriedValue(inEffect)) {
      return;
    }
    lastGood = Optional.of(snapshot);
    SourceKeys source = snapshot.source();
    if (!source.retained().isEmpty() && source.hasContentOf(filed.source())) {
      // The store has lost keys, and the cache file already has this content. Do not rewrite the
      // file: it may be the last copy of those keys, and its timestamp must keep showing how old
      // they are.
      return;
    }
    if (source.accidents() > filed.source().accidents()
        && previous.isEmpty()
        && !filed.properties().isEmpty()) {
      previous = Optional.of(filed);
    }
    filed = snapshot;
    if (unsaved.isEmpty()) {
      long pause = Math.max(0, savedAtNanos + PAUSE_NANOS - System.nanoTime());
      CompletableFuture.delayedExecutor(pause, TimeUnit.NANOSECONDS).execute(this::write);
    }
    unsaved = Optional.of(snapshot);
  }

  /**
   * Returns whether a rollout overrides a stored value that the application has never accepted. The
   * cache holds the stored values without the rollout's changes. The overridden value may be the
   * faulty one that the rollout repairs, so it must not be cached.
   */
  private boolean hidesUntriedValue(ConfigSnapshot inEffect) {
    ConfigSnapshot stored = inEffect.stored();
    return inEffect.differences(stored).stream()
        .filter(name -> stored.differsIn(name, inEffect))
        .anyMatch(name -> lastGood.map(good -> stored.differsIn(name, good)).orElse(true));
  }

  /** Writes any accepted values that are still pending. */
  @Override
  public void close() {
    leaveToFollower();
    write();
    encryption.close();
  }

  /** Writes the pending values now, and waits for the disk. */
  public void write() {
    synchronized (writing) {
      Optional<ConfigSnapshot> taken;
      Optional<ConfigSnapshot> before;
      synchronized (this) {
        taken = unsaved;
        before = previous;
        unsaved = Optional.empty();
        previous = Optional.empty();
        savedAtNanos = System.nanoTime();
      }
      unkept = unkept.or(() -> before);
      encryption.update();
      taken.ifPresent(this::writeFile);
    }
  }

  private void writeFile(ConfigSnapshot snapshot) {
    try {
      if (unkept.isPresent()) {
        file.keepPrevious(unkept.get(), snapshot);
        unkept = Optional.empty();
      }
      file.write(snapshot);
      failing = false;
    } catch (IOException unwritable) {
      if (!failing) {
        failing = true;
        LOG.log(
            System.Logger.Level.WARNING,
            "cannot write the local cache "
                + file
                + "; the previous file is kept. Make its directory writable: "
                + unwritable);
      }
    }
  }
}
