package io.holdfast.ways;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** Is down while the property {@code mode} is {@code bad}. */
@Readiness
@ApplicationScoped
public class ModeCheck implements HealthCheck {
  @Inject
  @ConfigProperty(name = "mode", defaultValue = "start")
  String mode;

  @Override
  public HealthCheckResponse call() {
    return HealthCheckResponse.named("mode").status(!mode.equals("bad")).build();
  }
}
