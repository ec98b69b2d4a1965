package io.holdfast.config.inject;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.config.core.LiveStore;
import jakarta.enterprise.inject.build.compatible.spi.MetaAnnotations;
import jakarta.enterprise.inject.build.compatible.spi.ScannedClasses;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application needs neither MicroProfile Health nor Micrometer. */
@Tag("unit")
class OptionalDependenciesTest {
  /** Loads this library's classes itself, and finds no class of the hidden package. */
  private static final class Without extends URLClassLoader {
    private final String hidden;

    Without(String hidden) {
      super(
          new URL[] {location(LiteFollowing.class), location(LiveStore.class)},
          OptionalDependenciesTest.class.getClassLoader());
      this.hidden = hidden;
    }

    private static URL location(Class<?> type) {
      return type.getProtectionDomain().getCodeSource().getLocation();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.startsWith(hidden)) {
        throw new ClassNotFoundException(name);
      }
      synchronized (getClassLoadingLock(name)) {
        if (name.startsWith("io.holdfast.config.") && findLoadedClass(name) == null) {
          return findClass(name);
        }
      }
      return super.loadClass(name, resolve);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "org.eclipse.microprofile.health.", "io.micrometer."})
  void buildsAndEndsWithout(String hidden) throws ReflectiveOperationException, IOException {
    List<Object> scanned = new ArrayList<>();
    try (Without loader = new Without(hidden)) {
      Class<?> extension = loader.loadClass(LiteFollowing.class.getName());
      extension
          .getMethod("addTypes", MetaAnnotations.class, ScannedClasses.class)
          .invoke(
              extension.getConstructor().newInstance(),
              noting(MetaAnnotations.class, new ArrayList<>()),
              noting(ScannedClasses.class, scanned));
      Class<?> following = loader.loadClass(Following.class.getName());
      var constructor = following.getDeclaredConstructor();
      constructor.setAccessible(true);
      var stop = following.getDeclaredMethod("stop");
      stop.setAccessible(true);
      stop.invoke(constructor.newInstance());
    }
    boolean health = !hidden.startsWith("org.eclipse");
    assertEquals(health ? List.of(StoreHealth.class.getName()) : List.of(), scanned);
  }

  private static Object noting(Class<?> type, List<Object> arguments) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, given) -> {
          arguments.add(given[0]);
          return null;
        });
  }
}
