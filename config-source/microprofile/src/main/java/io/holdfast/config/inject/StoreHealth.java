package io.holdfast.config.inject;

import io.holdfast.config.core.rollout.RequestedExit;
import io.holdfast.config.core.status.HealthData;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/**
 * A readiness check that reports the age of the configuration, rejected changes, and properties
 * that need a restart. It is down only just before a rollout restarts the instance: an application
 * that runs with the last good values must stay in service.
 *
 * <p>It is registered as a bean only if MicroProfile Health is present.
 */
@Readiness
public class StoreHealth implements HealthCheck {
  private final Following following;

  @Inject
  StoreHealth(Following following) {
    this.following = following;
  }

  /**
   * Registers the health check as a synthetic CDI bean, whose bean class belongs to this library.
   */
  static void addTo(AfterBeanDiscovery discovery, Following following) {
    discovery
        .addBean()
        .beanClass(ApplicationStart.class)
        .types(HealthCheck.class, Object.class)
        .qualifiers(Readiness.Literal.INSTANCE, Any.Literal.INSTANCE)
        .createWith(context -> new StoreHealth(following));
  }

  @Override
  public HealthCheckResponse call() {
    boolean restarting = RequestedExit.hasBegun();
    HealthCheckResponseBuilder response =
        HealthCheckResponse.named("holdfast-config").status(!restarting);
    if (restarting) {
      response.withData("restarting", "a rollout has asked this instance to exit");
    }
    HealthData.of(following)
        .forEach(
            (name, value) -> {
              if (value instanceof Long number) {
                response.withData(name, number);
              } else {
                response.withData(name, value.toString());
              }
            });
    return response.build();
  }
}
