package io.holdfast.adapters.internal;

import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.discovery.ServiceInstance;
import io.holdfast.driver.discovery.ServiceList;
import io.holdfast.driver.discovery.Services;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * One watched list for each service that is looked up. Their Coordination closes them. Thread-safe.
 */
public final class ServiceLists {
  static final String SECURE = "secure";
  private static final long FIRST_LISTING_SECONDS = 10;

  private final Optional<Services> services;
  private final Map<String, CompletableFuture<ServiceList>> lists = new ConcurrentHashMap<>();
  private volatile Optional<List<String>> lastNames = Optional.empty();

  /** Without a store, there are no services. */
  public ServiceLists(Optional<Coordination> coordination) {
    services = coordination.map(Coordination::services);
  }

  /** Returns whether an instance expects HTTPS. */
  public static boolean isSecure(ServiceInstance instance) {
    return Boolean.parseBoolean(instance.metadata().get(SECURE));
  }

  /**
   * Reads the names of all services. In an outage, returns the last ones, as health checks call
   * this.
   */
  public List<String> names() {
    try {
      lastNames = services.map(Services::names);
    } catch (HoldfastException failure) {
      if (!failure.isTransient() || lastNames.isEmpty()) {
        throw failure;
      }
    }
    return lastNames.orElse(List.of());
  }

  /** Starts to watch a service, unless it is already watched. */
  public void watch(String service) {
    if (services.isPresent()) {
      lists.computeIfAbsent(service, this::open);
    }
  }

  /** Returns the last known instances. The result is complete, except while a new list loads. */
  public CompletableFuture<List<ServiceInstance>> instances(String service) {
    return services.isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : lists.computeIfAbsent(service, this::open).thenApply(ServiceList::instances);
  }

  private CompletableFuture<ServiceList> open(String service) {
    CompletableFuture<Boolean> loaded = new CompletableFuture<>();
    ServiceList list = services.orElseThrow().list(service, instances -> loaded.complete(true));
    // Asynchronously, so that no caller continues on the driver's callback thread.
    return loaded
        .completeOnTimeout(false, FIRST_LISTING_SECONDS, TimeUnit.SECONDS)
        .thenApplyAsync(unused -> list);
  }
}
