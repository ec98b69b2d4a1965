package io.holdfast.config;

import java.util.Optional;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;

/**
 * Finds out what the runtime is and what it is doing, without a dependency on it.
 *
 * <p>Quarkus builds the application's configuration at build time too, and writes values that it
 * finds into the artifact. A store's values, secrets among them, must never get there; so there is
 * no source during a build.
 */
final class RuntimeKind {
  private static final String QUARKUS_LOADER =
      "io.quarkus.bootstrap.classloading.QuarkusClassLoader";
  private static final String LAUNCH_MODE = "io.quarkus.runtime.LaunchMode";

  private RuntimeKind() {}

  /** Whether this class loader, or one of its parents, serves the build of an application. */
  static boolean isBuilding(ClassLoader loader) {
    // These two run the application's static initialization as part of the build.
    if ("buildtime".equals(System.getProperty("org.graalvm.nativeimage.imagecode"))
        || Boolean.getBoolean("quarkus.appcds.generate")) {
      return true;
    }
    for (ClassLoader one = loader; one != null; one = one.getParent()) {
      String name = one.getName() == null ? "" : one.getName();
      boolean quarkus = one.getClass().getName().equals(QUARKUS_LOADER);
      if (quarkus && (name.startsWith("Deployment") || name.startsWith("Augmentation"))) {
        return true;
      }
    }
    return false;
  }

  /** Whether there may be a container, whose beans then follow the configuration. */
  static boolean hasCdi() {
    return find("jakarta.enterprise.inject.spi.BeanContainer").isPresent();
  }

  /** Whether the classes of SmallRye Config are visible to this library. */
  static boolean hasSmallRye() {
    return find("io.smallrye.config.ConfigValueConfigSource").isPresent();
  }

  /** Open Liberty uses SmallRye Config, but hides its classes from applications. */
  static boolean expandsAsSmallRye() {
    for (Class<?> type = ConfigProviderResolver.instance().getClass();
        type != null;
        type = type.getSuperclass()) {
      if (type.getName().contains("SmallRye")) {
        return true;
      }
    }
    return false;
  }

  static boolean isHelidon() {
    return ConfigProviderResolver.instance().getClass().getName().startsWith("io.helidon.");
  }

  static boolean isQuarkus() {
    return find(LAUNCH_MODE).isPresent();
  }

  /** Whether Quarkus is building its first Config, which the runtime one replaces. */
  static boolean isStaticInit() {
    return isInMode("STATIC_INIT");
  }

  /** Whether Quarkus is past its static initialization, and not running yet. */
  static boolean isRuntimeInit() {
    return isInMode("RUNTIME_INIT");
  }

  private static boolean isInMode(String name) {
    return find("io.quarkus.runtime.ExecutionMode")
        .map(mode -> call(mode, null, "current").toString().equals(name))
        .orElse(false);
  }

  /** Whether Quarkus has not finished its start: it opens its ports after the startup event. */
  static boolean isQuarkusStarting() {
    return isStaticInit()
        || find("io.quarkus.runtime.Application")
            .flatMap(
                type ->
                    Optional.ofNullable(call(type, null, "currentApplication"))
                        .map(application -> !(Boolean) call(type, application, "isStarted")))
            .orElse(false);
  }

  /** The default profile of the mode that Quarkus runs in; empty on other runtimes. */
  static Optional<String> defaultProfile() {
    return find(LAUNCH_MODE)
        .map(mode -> call(mode, call(mode, null, "current"), "getDefaultProfile").toString());
  }

  private static Object call(Class<?> type, Object target, String method) {
    try {
      return type.getMethod(method).invoke(target);
    } catch (ReflectiveOperationException otherRelease) {
      throw new IllegalStateException("unsupported version of Quarkus", otherRelease);
    }
  }

  private static Optional<Class<?>> find(String name) {
    try {
      return Optional.of(Class.forName(name, false, RuntimeKind.class.getClassLoader()));
    } catch (ClassNotFoundException absent) {
      return Optional.empty();
    }
  }
}
