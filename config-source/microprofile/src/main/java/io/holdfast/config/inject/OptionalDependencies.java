package io.holdfast.config.inject;

/**
 * Detects the libraries that only some runtimes have. The checks are here, because the classes that
 * use such a library cannot be loaded without it.
 */
final class OptionalDependencies {
  private OptionalDependencies() {}

  /** Returns whether MicroProfile Health is present, so that {@link StoreHealth} can be used. */
  static boolean hasHealth() {
    return isPresent("org.eclipse.microprofile.health.HealthCheck");
  }

  /** Returns whether Micrometer is present, so that {@code StoreMetrics} can be used. */
  static boolean hasMicrometer() {
    return isPresent("io.micrometer.core.instrument.Metrics");
  }

  /**
   * Returns whether Bean Validation and SmallRye's validator are present, so that {@link
   * MappingRules} can be used.
   */
  static boolean hasMappingRules() {
    return isPresent("io.smallrye.config.validator.BeanValidationConfigValidator")
        && hasValidation();
  }

  /** Returns whether Bean Validation is present, so that {@link ClassRules} can be used. */
  static boolean hasValidation() {
    return isPresent("jakarta.validation.Validation");
  }

  /** Returns whether Quarkus has JDBC pools, so that {@link AgroalPool} can be used. */
  static boolean hasAgroal() {
    return isPresent("io.quarkus.agroal.DataSource");
  }

  /** Returns whether Quarkus has reactive SQL clients, which read the same credentials. */
  static boolean hasReactiveDataSources() {
    return isPresent("io.quarkus.reactive.datasource.ReactiveDataSource");
  }

  /** Returns whether SmallRye Config's CDI extension is present, which registers the mappings. */
  static boolean hasMappings() {
    return isPresent("io.smallrye.config.inject.ConfigExtension");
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
