package io.holdfast.spring.internal.boot;

import io.holdfast.config.core.rollout.ReadinessCheck;
import io.holdfast.spring.internal.live.Contexts;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;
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

  /** Returns the readiness checks. Each covers the contexts that exist when it runs. */
  static List<ReadinessCheck> checks(Contexts contexts) {
    return List.of(
        new ReadinessCheck(
            "readinessState",
            () ->
                new ReadinessCheck.Response(
                    "readinessState", states(contexts).allMatch(Readiness::isReady))),
        new ReadinessCheck(
            "liveness",
            "livenessState",
            () ->
                new ReadinessCheck.Response(
                    "livenessState",
                    states(contexts)
                        .allMatch(one -> one.getLivenessState() == LivenessState.CORRECT))),
        new ReadinessCheck("health", "Actuator", () -> health(contexts)));
  }

  /**
   * Returns whether a context is ready. A missing readiness state counts as ready, because Boot
   * publishes none while an {@code ApplicationRunner} is running.
   */
  private static boolean isReady(ApplicationAvailability states) {
    ReadinessState state = states.getState(ReadinessState.class);
    return state == null || state == ReadinessState.ACCEPTING_TRAFFIC;
  }

  /**
   * Returns the availability of each context, except those of libraries, which Boot never marks as
   * ready.
   */
  private static Stream<ApplicationAvailability> states(Contexts contexts) {
    return contexts.refreshed().stream()
        .filter(one -> !one.isAdopted())
        .map(one -> one.context().getBeanProvider(ApplicationAvailability.class).getIfUnique())
        .filter(Objects::nonNull);
  }

  private static ReadinessCheck.Response health(Contexts contexts)
      throws ReflectiveOperationException {
    for (ApplicationContext context : contexts.withAncestors()) {
      if (context.containsLocalBean(ENDPOINT)) {
        // Use the readiness health group only if it is configured: by default it has no indicators.
        boolean grouped =
            Binder.get(context.getEnvironment())
                .bind("management.endpoint.health.group.readiness.include", String[].class)
                .isBound();
        ReadinessCheck.Response response =
            health(context.getBean(ENDPOINT), grouped ? new String[] {"readiness"} : new String[0]);
        if (!response.up()) {
          return response;
        }
      }
    }
    return new ReadinessCheck.Response("Actuator", true);
  }

  /** Queries the health endpoint by reflection, because its classes differ between Boot 3 and 4. */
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
