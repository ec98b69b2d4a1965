package io.holdfast.config.inject;

import io.holdfast.config.ConfigStatus;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/**
 * Tells how old the configuration may be, and what has refused a change. Always up: an application
 * that runs with the last good values must not be taken out of service for it.
 *
 * <p>Made a bean only where MicroProfile Health is present.
 */
@Readiness
public class StoreHealth implements HealthCheck {
  private final Following following;

  @Inject
  StoreHealth(Following following) {
    this.following = following;
  }

  @Override
  public HealthCheckResponse call() {
    HealthCheckResponseBuilder response = HealthCheckResponse.named("holdfast-config").up();
    for (ConfigStatus status : ConfigStatus.of(ConfigProvider.getConfig())) {
      response.withData(
          status.store(),
          status.current()
              ? "current, revision " + status.revision()
              : "away for "
                  + Duration.between(status.since(), Instant.now()).toSeconds()
                  + " s, values of revision "
                  + status.revision());
    }
    response.withData("age-seconds", following.age().toSeconds());
    response.withData("lag-seconds", following.lag().toSeconds());
    following.rejections().forEach((target, reason) -> response.withData(target, reason));
    return response.build();
  }
}
