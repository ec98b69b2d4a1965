package io.holdfast.config;

import io.holdfast.config.core.LiveStore;
import io.holdfast.config.core.RolloutMembership;
import io.holdfast.config.core.StartAttempt;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.config.internal.Deployment;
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
  private static final Map<Deployment, Map<SourceSettings, Shared>> STORES = new WeakHashMap<>();

  private LiveStores() {}

  private static final class Shared {
    private final MicroProfileStore store;
    private final boolean ofStaticInit = RuntimeKind.isStaticInit();
    private int users;

    Shared(MicroProfileStore store) {
      this.store = store;
    }
  }

  /** The store for these settings, opened if nobody uses it yet. Give it back with release. */
  static synchronized MicroProfileStore acquire(ClassLoader loader, SourceSettings settings) {
    Deployment deployment = Deployment.of(loader);
    Map<SourceSettings, Shared> own = STORES.computeIfAbsent(deployment, key -> new HashMap<>());
    Shared shared = own.get(settings);
    if (shared == null) {
      // Quarkus may find other settings for its second Config, such as labels.
      Optional<RolloutMembership> earlier =
          own.entrySet().stream()
              .filter(open -> open.getKey().takesPartWithKeysOf(settings))
              .map(open -> open.getValue().store.rollouts())
              .min(Comparator.comparing(one -> one.pendingStart().isDone()));
      shared = new Shared(MicroProfileStore.opened(settings, earlier, sameStart(own, settings)));
      MicroProfileStore opened = shared.store;
      deployment.onEnd(() -> close(opened));
      for (Map.Entry<SourceSettings, Shared> open : own.entrySet()) {
        if (open.getKey().layers().equals(settings.layers())) {
          shared.store.reads().inherit(open.getValue().store.reads());
          supersede(open.getValue(), shared);
        }
      }
      own.put(settings, shared);
      keepUntil(shared, shared.store.rollouts().pendingStart());
      if (shared.store.attempt().isPresent()) {
        keepUntil(shared, shared.store.attempt().get().reported());
      }
    }
    shared.users++;
    return shared.store;
  }

  /**
   * A process has one report, so the store of Quarkus' first Config yields to that of its second.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for the report to go.
  private static void supersede(Shared first, Shared second) {
    if (first.ofStaticInit && !second.ofStaticInit) {
      first.store.rollouts().pendingStart().thenRunAsync(first.store::stopReporting);
    }
  }

  /** Returns whether the application of this class loader already uses a store. */
  static synchronized boolean hasAny(ClassLoader loader) {
    return !STORES.getOrDefault(Deployment.of(loader), Map.of()).isEmpty();
  }

  /** Two Configs of one application may differ in settings that do not select keys. */
  private static Optional<LiveStore> sameStart(
      Map<SourceSettings, Shared> own, SourceSettings settings) {
    return own.entrySet().stream()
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
    STORES.values().forEach(own -> own.values().removeIf(shared -> shared.store == store));
    store.attempt().ifPresent(StartAttempt::stop);
    store.close();
  }

  /** Ends one use; the last one closes the connection. */
  static synchronized void release(MicroProfileStore store) {
    for (Map<SourceSettings, Shared> own : STORES.values()) {
      own.values().removeIf(shared -> shared.store == store && --shared.users == 0);
    }
    boolean inUse =
        STORES.values().stream()
            .flatMap(own -> own.values().stream())
            .anyMatch(shared -> shared.store == store);
    if (!inUse) {
      store.close();
    }
  }
}
