package io.holdfast.guides.quarkus;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.OpenFeatureAPI;
import io.holdfast.openfeature.HoldfastProvider;
import io.quarkus.logging.Log;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

@Dependent
class Producers {
  @Produces
  @Singleton
  Client flags(HoldfastProvider provider) {
    OpenFeatureAPI.getInstance().setProviderAndWait(provider);
    return OpenFeatureAPI.getInstance().getClient();
  }

  @Produces
  @Readiness
  HealthCheck ready(Config config) {
    return () -> {
      Log.info("checking readiness");
      return HealthCheckResponse.named("open")
          .status(config.getOptionalValue("open", Boolean.class).orElse(false))
          .build();
    };
  }
}
