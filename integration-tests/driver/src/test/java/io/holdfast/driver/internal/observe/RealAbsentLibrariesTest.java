package io.holdfast.driver.internal.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.harness.RealStore;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applications without Micrometer and OpenTelemetry, or with a part of them, at a real store. */
@Tag("process")
@Tag("driver-features")
class RealAbsentLibrariesTest {
  private static RealStore store;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      store.close();
    }
  }

  /** What runs on the smaller class path. */
  public static final class Application implements UnaryOperator<String> {
    @Override
    public String apply(String url) {
      try (Connection connection = Drivers.connect(url)) {
        connection.put("greeting", "hello");
        return connection.get("greeting").orElseThrow().value().asUtf8();
      }
    }
  }

  /** Runs the application without the jars whose names begin so. */
  private static String runWithout(String... jars) throws Exception {
    List<URL> classPath = new ArrayList<>();
    // Surefire starts with one jar that only names the others.
    String everything =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    for (String entry : everything.split(File.pathSeparator, -1)) {
      Path path = Path.of(entry);
      if (List.of(jars).stream().noneMatch(path.getFileName().toString()::startsWith)) {
        classPath.add(path.toUri().toURL());
      }
    }
    try (URLClassLoader loader =
        new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      if (jars.length == 2) {
        assertThrows(
            ClassNotFoundException.class,
            () -> loader.loadClass("io.micrometer.core.instrument.Metrics"));
        assertThrows(
            ClassNotFoundException.class,
            () -> loader.loadClass("io.opentelemetry.api.GlobalOpenTelemetry"));
      }
      @SuppressWarnings("unchecked") // It is the class above, loaded once more.
      UnaryOperator<String> application =
          (UnaryOperator<String>)
              loader.loadClass(Application.class.getName()).getConstructor().newInstance();
      return application.apply(store.url());
    }
  }

  /** Keeps warnings. */
  private static final class Warnings extends Handler {
    private final List<String> messages = new CopyOnWriteArrayList<>();

    @Override
    public void publish(LogRecord warning) {
      messages.add(warning.getMessage());
    }

    @Override
    public void flush() {
      // Nothing is held back.
    }

    @Override
    public void close() {
      // Nothing is open.
    }
  }

  private static List<String> warningsOf(ThrowingRunnable work) throws Exception {
    Logger logger = Logger.getLogger(GuardedObserver.class.getName());
    Warnings warnings = new Warnings();
    logger.addHandler(warnings);
    try {
      work.run();
    } finally {
      logger.removeHandler(warnings);
    }
    return warnings.messages;
  }

  private interface ThrowingRunnable {
    void run() throws Exception;
  }

  @Test
  void withoutThemNothingIsMissed() throws Exception {
    List<String> warnings =
        warningsOf(() -> assertEquals("hello", runWithout("micrometer", "opentelemetry")));
    assertEquals(List.of(), warnings);
  }

  @Test
  void aBrokenOneIsToldOnceAndHarmsNoRequest() throws Exception {
    List<String> warnings =
        warningsOf(() -> assertEquals("hello", runWithout("micrometer-commons")));
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).startsWith("Micrometer failed"), warnings.get(0));
  }
}
