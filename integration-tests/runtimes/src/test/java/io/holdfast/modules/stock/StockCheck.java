package io.holdfast.modules.stock;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** Is down while the property {@code mode} is {@code no-stock}. */
@Readiness
@ApplicationScoped
public class StockCheck implements HealthCheck {
  @Inject
  @ConfigProperty(name = "mode", defaultValue = "start")
  String mode;

  @Override
  public HealthCheckResponse call() {
    return HealthCheckResponse.named("stock").status(!mode.equals("no-stock")).build();
  }
}
