package io.holdfast.spring.internal.boot;

import io.holdfast.config.core.status.HealthData;
import io.holdfast.config.core.status.StoreMetrics;
import io.holdfast.formats.keys.Secrets;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.spring.internal.live.Names;
import io.holdfast.spring.internal.live.Updater;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Beans for Actuator and Micrometer. The health indicator always reports UP, because without the
 * store an application keeps serving with the last values that it accepted.
 */
public final class ActuatorSupport {
  private static final String HEALTH = "management.health.holdfast.enabled";

  private ActuatorSupport() {}

  /** The health indicator on Boot 3. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
  @ConditionalOnProperty(name = HEALTH, matchIfMissing = true)
  public static final class Boot3Health {
    @Bean
    org.springframework.boot.actuate.health.HealthIndicator holdfastHealthIndicator(
        SpringStore store) {
      return () ->
          org.springframework.boot.actuate.health.Health.up()
              .withDetails(HealthData.of(store.applicationStatus()))
              .build();
    }
  }

  /** The health indicator on Boot 4. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
  @ConditionalOnProperty(name = HEALTH, matchIfMissing = true)
  public static final class Boot4Health {
    @Bean
    HealthIndicator holdfastHealthIndicator(SpringStore store) {
      return () -> Health.up().withDetails(HealthData.of(store.applicationStatus())).build();
    }
  }

  /** Registers the same Micrometer metrics as Holdfast's MicroProfile Config source. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
  public static final class Gauges {
    @Bean
    MeterBinder holdfastMetrics(SpringStore store) {
      return registry -> StoreMetrics.add(store.applicationStatus(), registry);
    }
  }

  /**
   * Masks secrets in the Actuator endpoints {@code env} and {@code configprops}. It applies to all
   * values, because {@code configprops} does not always know which came from the store.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.actuate.endpoint.SanitizingFunction")
  public static final class Masking {
    @Bean
    SanitizingFunction holdfastSanitizingFunction(SpringStore store) {
      return data -> isSecret(data, store.updater()) ? data.withSanitizedValue() : data;
    }

    /**
     * Returns whether a value is a secret. Actuator passes it with its placeholders resolved, so
     * the names that the unresolved value refers to are checked too.
     */
    private static boolean isSecret(SanitizableData data, Updater updater) {
      String key = data.getKey();
      Object written =
          data.getPropertySource() == null
              ? ""
              : updater.source().unrecorded(() -> data.getPropertySource().getProperty(key));
      return Secrets.isName(key)
          || SpringNames.letters(key).endsWith("savedvalueskey")
          || Secrets.isIn(String.valueOf(data.getValue()))
          || updater.referencesOf("${" + Names.dashed(key) + "}" + written).stream()
              .anyMatch(Secrets::isName);
    }
  }
}
