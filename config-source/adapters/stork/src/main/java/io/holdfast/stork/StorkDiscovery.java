package io.holdfast.stork;

import io.holdfast.adapters.internal.ServiceLists;
import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.discovery.ServiceInstance;
import io.quarkus.arc.Unremovable;
import io.smallrye.mutiny.Uni;
import io.smallrye.stork.api.Metadata;
import io.smallrye.stork.api.ServiceDiscovery;
import io.smallrye.stork.api.config.ConfigWithType;
import io.smallrye.stork.api.config.ServiceConfig;
import io.smallrye.stork.impl.DefaultServiceInstance;
import io.smallrye.stork.spi.StorkInfrastructure;
import io.smallrye.stork.spi.internal.ServiceDiscoveryLoader;
import io.smallrye.stork.utils.ServiceInstanceIds;
import jakarta.enterprise.inject.CreationException;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The service discovery type {@code holdfast}. Stork finds this bean by its interface. */
@Singleton
@Unremovable
final class StorkDiscovery implements ServiceDiscoveryLoader {
  private final Instance<Coordination> coordination;

  @Inject
  StorkDiscovery(Instance<Coordination> coordination) {
    this.coordination = coordination;
  }

  /**
   * Returns the {@link Coordination} bean. If no store is in use, returns empty and logs a warning
   * that starts with {@code consequence}, which says what will not work.
   */
  static Optional<Coordination> find(Instance<Coordination> coordination, String consequence) {
    try {
      return Optional.of(coordination.get());
    } catch (CreationException failed) {
      if (!(failed.getCause() instanceof InvalidUrlException noStore)) {
        throw failed;
      }
      System.getLogger(StorkDiscovery.class.getName())
          .log(System.Logger.Level.WARNING, consequence + ": " + noStore.getMessage());
      return Optional.empty();
    }
  }

  @Override
  public String type() {
    return "holdfast";
  }

  @Override
  public ServiceDiscovery createServiceDiscovery(
      ConfigWithType config,
      String name,
      ServiceConfig service,
      StorkInfrastructure infrastructure) {
    String application = config.parameters().getOrDefault("application", name);
    ServiceLists lists =
        new ServiceLists(find(coordination, "the service " + name + " has no instances"));
    lists.watch(application);
    StableIds ids = new StableIds(Boolean.parseBoolean(config.parameters().get("secure")));
    return () ->
        Uni.createFrom().completionStage(() -> lists.instances(application)).map(ids::convert);
  }

  /**
   * Keeps the ID of an instance stable while it is listed: load balancers keep statistics by ID.
   */
  private static final class StableIds {
    private final boolean secure;
    private final Map<ServiceInstance, DefaultServiceInstance> known = new LinkedHashMap<>();
    private List<ServiceInstance> last = List.of();

    StableIds(boolean secure) {
      this.secure = secure;
    }

    synchronized List<io.smallrye.stork.api.ServiceInstance> convert(List<ServiceInstance> listed) {
      if (!listed.equals(last)) {
        known.keySet().retainAll(Set.copyOf(listed));
        listed.forEach(one -> known.computeIfAbsent(one, this::withNewId));
        last = listed;
      }
      return new ArrayList<>(known.values());
    }

    private DefaultServiceInstance withNewId(ServiceInstance one) {
      return new DefaultServiceInstance(
          ServiceInstanceIds.next(),
          one.address(),
          one.port(),
          secure || ServiceLists.isSecure(one),
          one.metadata(),
          Metadata.empty());
    }
  }
}
