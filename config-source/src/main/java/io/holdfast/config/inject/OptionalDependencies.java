package io.holdfast.config.inject;

/**
 * What only some runtimes have. Asked here, since the classes that need it cannot even be loaded
 * without.
 */
final class OptionalDependencies {
  private OptionalDependencies() {}

  /** Whether there is MicroProfile Health, so that {@link StoreHealth} can be used. */
  static boolean hasHealth() {
    return isPresent("org.eclipse.microprofile.health.HealthCheck");
  }

  /** Whether there is Micrometer, so that {@code StoreMetrics} can be used. */
  static boolean hasMicrometer() {
    return isPresent("io.micrometer.core.instrument.Metrics");
  }

  /** Whether mappings can be checked by rules, so that {@link MappingRules} can be used. */
  static boolean hasMappingRules() {
    return isPresent("io.smallrye.config.validator.BeanValidationConfigValidator")
        && hasValidation();
  }

  /** Whether there is Bean Validation, so that {@link ClassRules} can be used. */
  static boolean hasValidation() {
    return isPresent("jakarta.validation.Validation");
  }

  private static boolean isPresent(String className) {
    try {
      Class.forName(className, false, OptionalDependencies.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException absent) {
      return false;
    }
  }
}
