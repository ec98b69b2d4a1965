package io.holdfast.driver.internal;

import io.holdfast.driver.CredentialsProvider;
import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.internal.settings.PropertyValues;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;

/**
 * Finds the application's {@link CredentialsProvider}. This also works in the shaded copy of the
 * driver inside the ConfigSource, where that interface has a different package.
 */
final class CredentialsProviders {
  /**
   * The public name of the interface. It is joined at run time, because shading would relocate a
   * string constant.
   */
  private static final String PUBLIC_NAME =
      String.join(".", "io", "holdfast", "driver", "CredentialsProvider");

  private CredentialsProviders() {}

  static CredentialsProvider find(String name) {
    Set<String> others = new LinkedHashSet<>();
    try {
      // Try the driver's own class loader first: a framework's context loader often sees fewer
      // classes.
      for (ClassLoader loader :
          Arrays.asList(
              CredentialsProvider.class.getClassLoader(),
              Thread.currentThread().getContextClassLoader())) {
        for (Class<?> type : interfaces(loader)) {
          for (ServiceLoader.Provider<?> each :
              ServiceLoader.load(type, loader).stream().toList()) {
            if (each.type().getName().equals(name)) {
              return adapted(type, each.get());
            }
            others.add(each.type().getName());
          }
        }
      }
    } catch (ServiceConfigurationError | NoSuchMethodException broken) {
      throw PropertyValues.unusable(
          DriverProperty.CREDENTIALS_PROVIDER, "cannot be used: " + broken.getMessage());
    }
    throw PropertyValues.unusable(
        DriverProperty.CREDENTIALS_PROVIDER,
        "refers to `"
            + name
            + "`, which ServiceLoader did not find among "
            + others
            + "; list it in META-INF/services/"
            + PUBLIC_NAME);
  }

  private static List<Class<?>> interfaces(ClassLoader loader) {
    try {
      return List.of(CredentialsProvider.class, Class.forName(PUBLIC_NAME, false, loader));
    } catch (ClassNotFoundException onlyRelocated) {
      return List.of(CredentialsProvider.class);
    }
  }

  private static CredentialsProvider adapted(Class<?> type, Object provider)
      throws NoSuchMethodException {
    if (provider instanceof CredentialsProvider own) {
      return own;
    }
    Method password = type.getMethod("password", String.class);
    return user -> (String) password.invoke(provider, user);
  }
}
