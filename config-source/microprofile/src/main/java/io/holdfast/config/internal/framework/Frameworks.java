package io.holdfast.config.internal.framework;

import org.eclipse.microprofile.config.Config;

/**
 * Checks at startup that the frameworks have the non-public members that this library uses, so that
 * a missing one is reported early.
 */
public final class Frameworks {
  static final String SMALLRYE = "SmallRye Config";

  private Frameworks() {}

  /** Checks the SmallRye Config internals that this library uses, if the Config is SmallRye's. */
  public static void probe(Config config) {
    if (SmallRyeInterceptors.isA(config, "SmallRyeConfig")) {
      SmallRyeInterceptors.of(config);
      if (injectsMappings()) {
        SmallRyeMappings.probe();
      }
    }
  }

  /**
   * Returns whether SmallRye's injection classes are visible. Open Liberty exposes only the core of
   * SmallRye Config, and has no mappings.
   */
  private static boolean injectsMappings() {
    try {
      Class.forName(
          "io.smallrye.config.inject.ConfigProducerUtil", false, Frameworks.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException hidden) {
      return false;
    }
  }

  /** Checks the Quarkus internals that this library uses. */
  public static void probeQuarkus(ClassLoader loader) {
    ArcInstances.probe(loader);
    // Skip this check in a native image: it lacks the class file that GeneratedConfig reads.
    if (System.getProperty("org.graalvm.nativeimage.imagecode") == null) {
      GeneratedConfig.probe(loader);
    }
  }
}
