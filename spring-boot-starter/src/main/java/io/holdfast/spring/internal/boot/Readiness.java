package io.holdfast.spring.internal.boot;

import io.holdfast.config.core.rollout.ReadinessCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;

/**
 * The readiness checks for rollouts: Boot's availability states, and Actuator's health endpoint.
 */
final class Readiness {
  private static final String ENDPOINT = "healthEndpoint";
  private static final Set<String> DOWN = Set.of("DOWN", "OUT_OF_SERVICE");

  private Readiness() {}

  static List<ReadinessCheck> checks(ApplicationContext context) {
    List<ReadinessCheck> checks = new ArrayList<>();
    context
        .getBeanProvider(ApplicationAvailability.class)
        .ifUnique(
            state -> {
              checks.add(
                  new ReadinessCheck(
                      "readinessState",
                      () ->
                          new ReadinessCheck.Response(
                              "readinessState",
                              state.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC)));
              checks.add(
                  new ReadinessCheck(
                      "liveness",
                      "livenessState",
                      () ->
                          new ReadinessCheck.Response(
                              "livenessState", state.getLivenessState() == LivenessState.CORRECT)));
            });
    if (context.containsBean(ENDPOINT)) {
      // Boot's own readiness group has no health indicators, so it counts only if it is configured.
      boolean grouped =
          Binder.get(context.getEnvironment())
              .bind("management.endpoint.health.group.readiness.include", String[].class)
              .isBound();
      String[] path = grouped ? new String[] {"readiness"} : new String[0];
      checks.add(
          new ReadinessCheck("health", "Actuator", () -> health(context.getBean(ENDPOINT), path)));
    }
    return checks;
  }

  /** By reflection, since the classes differ between Boot 3 and 4. */
  private static ReadinessCheck.Response health(Object endpoint, String[] path)
      throws ReflectiveOperationException {
    Object health =
        endpoint
            .getClass()
            .getMethod("healthForPath", String[].class)
            .invoke(endpoint, (Object) path);
    BeanWrapper result = new BeanWrapperImpl(health);
    StringJoiner down = new StringJoiner(", ").setEmptyValue("Actuator");
    if (result.isReadableProperty("components")
        && result.getPropertyValue("components") instanceof Map<?, ?> components) {
      components.forEach(
          (name, component) -> {
            if (isDown(component)) {
              down.add(name.toString());
            }
          });
    }
    return new ReadinessCheck.Response(down.toString(), !isDown(health));
  }

  private static boolean isDown(Object health) {
    return DOWN.contains(String.valueOf(new BeanWrapperImpl(health).getPropertyValue("status")));
  }
}
