package com.example.shop;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** An ordinary readiness check. A rollout rolls back a change that turns it down. */
@Readiness
@ApplicationScoped
public class SizeCheck implements HealthCheck {
  private static final int TIMES_MAX = 100;

  @Inject
  @ConfigProperty(name = "times")
  volatile int times;

  @Override
  public HealthCheckResponse call() {
    return HealthCheckResponse.named("response-size").status(times <= TIMES_MAX).build();
  }
}
