package io.holdfast.config.internal.framework;

import io.holdfast.config.core.status.PrivateParts;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gets information about deployed applications from the class loaders of Open Liberty and WildFly,
 * by reflection.
 */
public final class ServerLoaders {
  private ServerLoaders() {}

  public static boolean isOfLiberty(ClassLoader loader) {
    return loader.getClass().getName().startsWith("com.ibm.ws.classloading.");
  }

  /**
   * Returns the key by which Open Liberty identifies a module's class loader, such as {@code
   * WebModule:shop#front.war}. Returns an empty string if the loader has no key, or it cannot be
   * read.
   */
  public static String libertyKey(ClassLoader loader) {
    boolean hasKey =
        Stream.of(loader.getClass().getMethods()).anyMatch(one -> one.getName().equals("getKey"));
    if (!hasKey && !loader.getClass().getSimpleName().equals("AppClassLoader")) {
      return "";
    }
    return PrivateParts.find(
            "Open Liberty",
            "each module of an EAR counts as an instance of its own",
            () -> {
              Method key = loader.getClass().getMethod("getKey");
              key.setAccessible(true);
              return String.valueOf(key.invoke(loader));
            })
        .orElse("");
  }

  /**
   * Returns whether WildFly has unloaded the module of a loader; empty if this release lacks the
   * methods to find that out.
   */
  public static Optional<Boolean> isUnloadedByWildFly(ClassLoader loader) {
    return PrivateParts.find(
        "WildFly",
        "a failed deployment keeps its connection to the store until the server restarts",
        () -> {
          Object module = loader.getClass().getMethod("getModule").invoke(loader);
          Method owner = module.getClass().getMethod("getModuleLoader");
          Method find =
              PrivateParts.method(owner.getReturnType(), "findLoadedModuleLocal", String.class);
          Object name = module.getClass().getMethod("getName").invoke(module);
          return !module.equals(find.invoke(owner.invoke(module), name));
        });
  }
}
