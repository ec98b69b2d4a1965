package io.holdfast.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An application in its own JVM, with both output streams in one file. */
public final class JavaProcess implements AutoCloseable {
  public static final Path OWN_JAVA = Path.of(System.getProperty("java.home"));

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final int TAIL_LENGTH = 6000;

  private final Path log;
  private final Process process;

  public JavaProcess(Path javaHome, Path directory, List<String> arguments) throws IOException {
    log = Files.createTempFile(directory, "application", ".log");
    List<String> command = new ArrayList<>(List.of(javaHome.resolve("bin/java").toString()));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(arguments);
    process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
  }

  /** Starts the packaged Quarkus application of {@code holdfast demo}. */
  public static JavaProcess demo(Path directory, List<String> options) throws IOException {
    Path jar =
        Flavor.launcher()
            .resolveSibling("integration-tests/demo/target/quarkus-app/quarkus-run.jar");
    List<String> arguments = new ArrayList<>(options);
    arguments.addAll(List.of("-jar", jar.toString()));
    return new JavaProcess(OWN_JAVA, directory, arguments);
  }

  public String log() {
    try {
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Waits until the log contains the text. */
  public void await(String text) {
    Await.until(() -> !process.isAlive() || log().contains(text), PATIENCE, () -> missing(text));
    if (!log().contains(text)) {
      throw new AssertionError(missing(text));
    }
  }

  private String missing(String text) {
    String all = log();
    return "no \""
        + text
        + "\" in the log:\n"
        + all.substring(Math.max(0, all.length() - TAIL_LENGTH));
  }

  /** Stops the application gracefully, and returns its whole log. */
  public String stop() throws InterruptedException {
    process.destroy();
    if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError("the application does not exit after SIGTERM");
    }
    return log();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
