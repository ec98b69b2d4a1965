package io.holdfast.testing;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.testing.Wine;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.testkit.engine.EngineTestKit;

/** The JUnit extension and the saved-values file on a Windows JVM. */
@Tag("process")
@Tag("wine")
class WindowsExtensionIT {
  @TempDir Path directory;

  @Test
  void anApplicationsTestsPassAndLeaveNothingBehind() throws IOException {
    Path temporary = Files.createDirectory(directory.resolve("temporary files"));
    Path saved = directory.resolve("saved values/greeter");
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .map(entry -> Wine.path(Path.of(entry)))
            .collect(Collectors.joining(";"));
    try (Wine wine = Wine.in(directory)) {
      wine.run(
          wine.java(
              "-Djava.io.tmpdir=" + Wine.path(temporary),
              "-Dholdfast.config.saved-values=" + Wine.path(saved),
              "-Dholdfast.config.startup-timeout=120s",
              "-cp",
              classPath,
              OnWindows.class.getName()));
    }
    Wine.assertPrivate(saved);
    assertArrayEquals(new String[0], temporary.toFile().list());
  }

  static final class OnWindows {
    private OnWindows() {}

    public static void main(String[] arguments) {
      assertEquals(OS.WINDOWS, OS.current());
      EngineTestKit.engine("junit-jupiter")
          .selectors(DiscoverySelectors.selectClass(GreeterTest.class))
          .execute()
          .allEvents()
          .assertStatistics(events -> events.aborted(0).skipped(0))
          .failed()
          .stream()
          .forEach(
              event -> {
                throw new AssertionError(
                    event.getTestDescriptor().getDisplayName(),
                    event
                        .getRequiredPayload(TestExecutionResult.class)
                        .getThrowable()
                        .orElseThrow());
              });
    }
  }
}
