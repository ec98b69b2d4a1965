package io.holdfast.config;

import io.holdfast.config.core.LiveStore;
import io.holdfast.config.core.RolloutMembership;
import io.holdfast.config.core.StartAttempt;
import io.holdfast.config.core.settings.SourceSettings;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;

/**
 * The stores in use, so that a runtime that builds several Configs for one application (as many do)
 * opens one connection and sees one state.
 */
final class LiveStores {
  private static final Map<ClassLoader, Map<SourceSettings, Shared>> STORES = new WeakHashMap<>();

  private LiveStores() {}

  private static final class Shared {
    private final MicroProfileStore store;
    private int users;

    Shared(MicroProfileStore store) {
      this.store = store;
    }
  }

  /** The store for these settings, opened if nobody uses it yet. Give it back with release. */
  static synchronized MicroProfileStore acquire(ClassLoader loader, SourceSettings settings) {
    Map<SourceSettings, Shared> ofLoader = STORES.computeIfAbsent(loader, key -> new HashMap<>());
    Shared shared = ofLoader.get(settings);
    if (shared == null) {
      // Quarkus may find other settings for its second Config, such as labels.
      Optional<RolloutMembership> earlier =
          ofLoader.entrySet().stream()
              .filter(open -> open.getKey().takesPartWithKeysOf(settings))
              .map(open -> open.getValue().store.rollouts())
              .min(Comparator.comparing(one -> one.pendingStart().isDone()));
      shared = new Shared(MicroProfileStore.opened(settings, earlier, sameStart(settings)));
      for (Map.Entry<SourceSettings, Shared> open : ofLoader.entrySet()) {
        if (open.getKey().layers().equals(settings.layers())) {
          shared.store.reads().inherit(open.getValue().store.reads());
        }
      }
      ofLoader.put(settings, shared);
      keepUntil(shared, shared.store.rollouts().pendingStart());
      if (shared.store.attempt().isPresent()) {
        keepUntil(shared, shared.store.attempt().get().reported());
      }
    }
    shared.users++;
    return shared.store;
  }

  /** A server may build Configs for several class loaders of one application. */
  private static Optional<LiveStore> sameStart(SourceSettings settings) {
    return STORES.values().stream()
        .flatMap(ofLoader -> ofLoader.entrySet().stream())
        .filter(open -> open.getKey().startsWithKeysOf(settings))
        .<LiveStore>map(open -> open.getValue().store)
        .filter(store -> store.attempt().filter(StartAttempt::isStopped).isEmpty())
        .findFirst();
  }

  /**
   * A runtime may release one Config before it builds the next; that must not cost a place, or end
   * an attempt to start.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for the release.
  private static void keepUntil(Shared shared, CompletableFuture<Void> start) {
    if (!start.isDone()) {
      shared.users++;
      start.thenRunAsync(() -> release(shared.store));
    }
  }

  /** Closes a store whose application ends, although a Config that was replaced may refer to it. */
  static synchronized void close(MicroProfileStore store) {
    STORES
        .values()
        .forEach(ofLoader -> ofLoader.values().removeIf(shared -> shared.store == store));
    store.close();
  }

  /** Ends one use; the last one closes the connection. */
  static synchronized void release(MicroProfileStore store) {
    for (Map<SourceSettings, Shared> ofLoader : STORES.values()) {
      ofLoader.values().removeIf(shared -> shared.store == store && --shared.users == 0);
    }
    boolean inUse =
        STORES.values().stream()
            .flatMap(ofLoader -> ofLoader.values().stream())
            .anyMatch(shared -> shared.store == store);
    if (!inUse) {
      store.close();
    }
  }
}
