package io.holdfast.modules.front;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** Is down while the property {@code mode} is {@code no-front}. */
@Readiness
@ApplicationScoped
public class FrontCheck implements HealthCheck {
  @Inject
  @ConfigProperty(name = "mode", defaultValue = "start")
  String mode;

  @Override
  public HealthCheckResponse call() {
    Front.note("check", mode);
    return HealthCheckResponse.named("front").status(!mode.equals("no-front")).build();
  }
}
