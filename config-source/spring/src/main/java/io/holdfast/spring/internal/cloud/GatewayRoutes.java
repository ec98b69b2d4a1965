package io.holdfast.spring.internal.cloud;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.spring.internal.live.Refresh;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.springframework.cloud.gateway.config.GatewayProperties;
import org.springframework.cloud.gateway.config.PropertiesRouteDefinitionLocator;
import org.springframework.cloud.gateway.event.RefreshRoutesEvent;
import org.springframework.cloud.gateway.event.RouteDeletedEvent;
import org.springframework.cloud.gateway.filter.factory.GatewayFilterFactory;
import org.springframework.cloud.gateway.handler.predicate.RoutePredicateFactory;
import org.springframework.cloud.gateway.route.CachingRouteLocator;
import org.springframework.cloud.gateway.route.RouteDefinition;
import org.springframework.cloud.gateway.route.RouteDefinitionLocator;
import org.springframework.cloud.gateway.route.RouteDefinitionRouteLocator;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.support.ConfigurationService;
import org.springframework.context.ApplicationContext;
import org.springframework.core.annotation.Order;
import org.springframework.util.ClassUtils;

/** Validates and reloads the routes of Gateway on WebFlux, before the events of a refresh. */
@Order(0)
final class GatewayRoutes implements Refresh.Participant {
  private static final boolean HAS_DELETION_EVENT =
      ClassUtils.isPresent(
          "org.springframework.cloud.gateway.event.RouteDeletedEvent",
          GatewayRoutes.class.getClassLoader());

  private final ApplicationContext context;
  private final RouteReloads reloads;

  /** Unlike Gateway's own, it publishes no events, which would change weights and rate limits. */
  private final ConfigurationService silent;

  /** The ids of the configured routes before the change. */
  private final Set<String> previous = new HashSet<>();

  GatewayRoutes(ApplicationContext context, RouteReloads reloads, ConfigurationService silent) {
    this.context = context;
    this.reloads = reloads;
    this.silent = silent;
  }

  @Override
  public String title() {
    return "Gateway's routes";
  }

  @Override
  public boolean uses(String name) {
    return SpringNames.isUnder(name, "spring.cloud.gateway");
  }

  @Override
  public void validate(Object properties) {
    if (properties instanceof GatewayProperties next) {
      previous.addAll(configuredIds());
      new RouteDefinitionRouteLocator(
              () ->
                  new PropertiesRouteDefinitionLocator(next)
                      .getRouteDefinitions()
                      .doOnNext(
                          route ->
                              route.setId(
                                  Objects.requireNonNullElseGet(
                                      route.getId(), () -> UUID.randomUUID().toString()))),
              context.getBeanProvider(RoutePredicateFactory.class).orderedStream().toList(),
              context.getBeanProvider(GatewayFilterFactory.class).orderedStream().toList(),
              next,
              silent)
          .getRoutes()
          .blockLast();
    }
  }

  private List<String> configuredIds() {
    return context.getBean(GatewayProperties.class).getRoutes().stream()
        .map(RouteDefinition::getId)
        .filter(Objects::nonNull)
        .toList();
  }

  @Override
  public void refresh(Set<String> keys, List<Object> recreated) {
    boolean concerned =
        !keys.isEmpty()
            || recreated.stream()
                .anyMatch(
                    bean ->
                        bean instanceof RouteLocator
                            || bean instanceof RouteDefinitionLocator
                            || bean instanceof GatewayFilterFactory<?>
                            || bean instanceof RoutePredicateFactory<?>);
    if (!concerned
        || context.getBeanProvider(RouteLocator.class).stream()
            .noneMatch(CachingRouteLocator.class::isInstance)) {
      return;
    }
    // An earlier reload that ends later would bring back the old routes.
    reloads.awaitAll();
    configuredIds().forEach(previous::remove);
    if (HAS_DELETION_EVENT) {
      // Otherwise a deleted route keeps its share of a weighted group.
      previous.forEach(id -> context.publishEvent((Object) new RouteDeletedEvent(this, id)));
    }
    previous.clear();
    context.publishEvent(new RefreshRoutesEvent(this));
    reloads.awaitAll();
    reloads.checkLast();
  }
}
