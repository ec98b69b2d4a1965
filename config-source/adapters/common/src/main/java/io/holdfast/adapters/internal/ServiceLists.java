package io.holdfast.adapters.internal;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Watch;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.discovery.ServiceInstance;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Caches the instances of each service that is looked up, and the names of all services, and keeps
 * them current with watches. Thread-safe.
 *
 * <p>{@link #close} ends only the watch on the names. The watches on instances end when the {@code
 * Coordination} that opened them is closed.
 */
public final class ServiceLists implements AutoCloseable {
  static final String SECURE = "secure";

  private final Optional<Coordination> coordination;
  private final Map<String, KnownList<ServiceInstance>> lists = new ConcurrentHashMap<>();
  private Optional<WatchedNames> names = Optional.empty();
  private volatile Runnable onChange = () -> {};

  private record WatchedNames(KnownList<String> list, Watch watch) {}

  /**
   * Creates the lists. If {@code coordination} is empty, as when no store is configured, every list
   * is empty.
   */
  public ServiceLists(Optional<Coordination> coordination) {
    this.coordination = coordination;
  }

  /** Returns whether an instance expects HTTPS. */
  public static boolean isSecure(ServiceInstance instance) {
    return Boolean.parseBoolean(instance.metadata().get(SECURE));
  }

  /**
   * Starts watching the service names, and calls the listener whenever they or the instances of a
   * watched service change.
   *
   * @param listener must not block
   */
  public void onChange(Runnable listener) {
    onChange = listener;
    coordination.ifPresent(this::watchNames);
  }

  /**
   * Returns the last known names of all services. Blocks while they are loaded for the first time.
   *
   * @throws HoldfastException if they are not known yet
   */
  public List<String> names() {
    if (coordination.isEmpty()) {
      return List.of();
    }
    return watchNames(coordination.get())
        .content()
        .join()
        .orElseThrow(
            () ->
                new HoldfastException(
                    ErrorState.CONNECTION_FAILED,
                    "the names of the services are not loaded, because the store is unreachable or"
                        + " denies access; check its members and the application's permissions"));
  }

  /** Starts to watch a service, unless it is already watched. */
  public void watch(String service) {
    if (coordination.isPresent()) {
      lists.computeIfAbsent(service, this::open);
    }
  }

  /**
   * Returns the last known instances of a service. The future is already completed, except while
   * the service's instances are first loaded.
   */
  public CompletableFuture<List<ServiceInstance>> instances(String service) {
    return coordination.isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : lists
            .computeIfAbsent(service, this::open)
            .content()
            .thenApply(known -> known.orElse(List.of()));
  }

  private KnownList<ServiceInstance> open(String service) {
    Coordination own = coordination.orElseThrow();
    KnownList<ServiceInstance> list =
        KnownList.await(
            own.connection(), own.prefix(), "instances of " + service, ListFormat.INSTANCES);
    own.services().list(service, updating(list)::accept);
    return list;
  }

  private synchronized KnownList<String> watchNames(Coordination own) {
    if (names.isEmpty()) {
      KnownList<String> list =
          KnownList.await(
              own.connection(), own.prefix(), "names of the services", ListFormat.NAMES);
      names = Optional.of(new WatchedNames(list, own.services().watchNames(updating(list))));
    }
    return names.orElseThrow().list();
  }

  private <T> Consumer<List<T>> updating(KnownList<T> list) {
    return listed -> {
      list.update(listed);
      onChange.run();
    };
  }

  @Override
  public synchronized void close() {
    names.ifPresent(watched -> watched.watch().close());
  }
}
