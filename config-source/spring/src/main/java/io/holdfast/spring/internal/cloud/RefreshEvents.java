package io.holdfast.spring.internal.cloud;

import io.holdfast.spring.internal.live.Refresh;
import java.util.List;
import java.util.Set;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;

/** Publishes the events of a refresh, in Spring Cloud's order. */
record RefreshEvents(ApplicationContext context, ApplicationEventPublisher publisher)
    implements Refresh.Participant {
  /** The beans and log levels are already up to date when it is published. */
  static final class StoreChanged extends EnvironmentChangeEvent {
    private static final long serialVersionUID = 1;

    StoreChanged(ApplicationContext context, Set<String> keys) {
      super(context, keys);
    }
  }

  /** Only the affected beans have been recreated when it is published. */
  static final class ScopeUpdated extends RefreshScopeRefreshedEvent {
    private static final long serialVersionUID = 1;
    final boolean concernsEureka;

    ScopeUpdated(List<Object> recreated) {
      concernsEureka =
          recreated.stream()
              .anyMatch(bean -> bean.getClass().getName().startsWith(CloudListeners.EUREKA));
    }
  }

  @Override
  public String title() {
    return "a refresh listener";
  }

  @Override
  public void refresh(Set<String> keys, List<Object> recreated) {
    if (keys.stream().anyMatch(key -> key.startsWith("spring.cloud.discovery.client.simple."))) {
      clearInstanceCaches();
    }
    try {
      if (!keys.isEmpty()) {
        publisher.publishEvent(new StoreChanged(context, keys));
      }
    } finally {
      // A new Eureka client registers only after this event.
      if (!keys.isEmpty() || !recreated.isEmpty()) {
        publisher.publishEvent(new ScopeUpdated(recreated));
      }
    }
  }

  /** The load balancer would use the previous instances until its cache expires. */
  private void clearInstanceCaches() {
    context.getBeansOfType(CacheManager.class).values().stream()
        .filter(
            manager ->
                manager.getClass().getName().startsWith("org.springframework.cloud.loadbalancer."))
        .flatMap(manager -> manager.getCacheNames().stream().map(manager::getCache))
        .forEach(Cache::clear);
  }
}
