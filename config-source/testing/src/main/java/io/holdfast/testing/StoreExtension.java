package io.holdfast.testing;

import java.util.Optional;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Starts the store for all classes with {@link HoldfastTest}. */
// The API that JUnit 6 deprecates here has no replacement in JUnit 5.
@SuppressWarnings("deprecation")
final class StoreExtension implements BeforeAllCallback {
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(StoreExtension.class);

  private static Optional<StoreOfJvm> store = Optional.empty();
  private static boolean usedBySpring;

  private static synchronized StoreOfJvm start() {
    if (store.isEmpty() || TestStore.running().isEmpty()) {
      store = Optional.of(StoreOfJvm.start());
    }
    return store.orElseThrow();
  }

  /**
   * Starts the store and keeps it until the JVM exits, because Spring caches its test contexts
   * until then.
   */
  static synchronized StoreOfJvm startForSpring() {
    usedBySpring = true;
    return start();
  }

  static synchronized boolean isUsedBySpring() {
    return usedBySpring;
  }

  private static synchronized void stop() {
    if (!usedBySpring) {
      store.ifPresent(StoreOfJvm::close);
      store = Optional.empty();
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    context
        .getRoot()
        .getStore(NAMESPACE)
        .getOrComputeIfAbsent(Running.class, type -> new Running(), Running.class);
  }

  /** The running store as a JUnit resource, which JUnit closes after the last test. */
  private static final class Running
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    Running() {
      // Start a store only if none is running. In a Quarkus test, Dev Services has already started
      // the one that the application uses.
      if (TestStore.running().isEmpty()) {
        start();
      }
    }

    @Override
    public void close() {
      stop();
    }
  }
}
