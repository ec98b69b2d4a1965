package io.holdfast.modules.probed;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** Reports in its name which values it was created with. */
@Readiness
@ApplicationScoped
public class ProbedCheck implements HealthCheck {
  @Inject
  @ConfigProperty(name = "mode", defaultValue = "none")
  String field;

  @Inject Config config;
  private String parameter;
  private String lookedUp;

  public ProbedCheck() {}

  @Inject
  ProbedCheck(@ConfigProperty(name = "mode", defaultValue = "none") String parameter) {
    this.parameter = parameter;
  }

  @PostConstruct
  void lookUp() {
    lookedUp = modeIn(ConfigProvider.getConfig());
  }

  private static String modeIn(Config config) {
    return config.getOptionalValue("mode", String.class).orElse("none");
  }

  @Override
  public HealthCheckResponse call() {
    return HealthCheckResponse.up(
        String.join(" ", "probed", parameter, field, lookedUp, modeIn(config)));
  }
}
