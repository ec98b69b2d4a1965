package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.harness.Await;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** What an application gets from the store's URL and its own name, in a JVM that runs no test. */
@Tag("process")
class DeployedDefaultsIT extends WithStore {
  /** The output of {@code application create} in the release 88b57932, without credentials. */
  private static final String RELEASED_LINES =
      """
      #---
      spring.config.activate.on-profile=dev
      holdfast.config.url=STORE
      #---
      spring.config.activate.on-profile=prod
      holdfast.config.url=STORE
      #---
      holdfast.config.application=NAME
      holdfast.config.report=true
      holdfast.config.publish-schema=true
      holdfast.config.local-cache=true
      holdfast.config.busy-timeout=2m
      holdfast.config.driver.followMembers=true
      holdfast.config.in-tests=disabled
      holdfast.config.in-dev-mode=read-only
      """;

  private static final String TWO_LINES =
      "spring.application.name=NAME\nspring.config.import=holdfast:STORE\n";

  @TempDir private Path folder;
  private String classes = "classes";
  private Process process;

  /** Prints its greeting, and ends with its standard input. */
  static final class Main {
    private Main() {}

    public static void main(String[] arguments) throws IOException {
      try (ConfigurableApplicationContext context =
          new SpringApplicationBuilder(Minimal.class, Greeter.class)
              .web(WebApplicationType.NONE)
              .run(arguments)) {
        System.out.println("greets with " + context.getBean(Greeter.class).greet());
        System.in.transferTo(OutputStream.nullOutputStream());
      }
    }
  }

  @AfterEach
  void kill() {
    process.destroyForcibly().onExit().join();
  }

  @Test
  void twoLinesGiveASchemaAndAReport() throws Exception {
    assertSchemaAndReport(TWO_LINES);
  }

  @Test
  void theLinesOfTheReleaseWorkUnchanged() throws Exception {
    assertSchemaAndReport(RELEASED_LINES, "--spring.profiles.active=prod");
  }

  private void assertSchemaAndReport(String lines, String... options) throws Exception {
    change("greeting=stored");
    launch(lines, options);
    Await.until(() -> log().contains("greets with stored"), TIMEOUT, this::log);
    Await.until(() -> !report().isEmpty(), TIMEOUT, this::log);
    assertEquals(0, finish(), this::log);
    assertThrows(HoldfastException.class, () -> change("times=twice"));
    assertFalse(log().contains("WARN"), this::log);
  }

  @Test
  void aRunFromTheIdeReadsAndPublishesNoSchema() throws Exception {
    classes = "target/classes";
    change("greeting=stored");
    launch(TWO_LINES + "holdfast.config.publish-schema=true");
    assertEquals(0, finish(), this::log);
    assertTrue(log().contains("greets with stored"), this::log);
    assertEquals(0, STORE.range(KeyRange.prefix("holdfast/schemas/config/" + name + "/")).count());
  }

  @Test
  void aProfileWithoutAUrlFailsTheStart() throws Exception {
    launch(RELEASED_LINES, "--spring.profiles.active=production");
    assertEquals(1, finish(), this::log);
    for (String part : List.of("[production]", "[dev, prod]", "holdfast.config.enabled=false")) {
      assertTrue(log().contains(part), this::log);
    }
    launch(RELEASED_LINES, "--holdfast.config.enabled=false");
    assertEquals(0, finish(), this::log);
  }

  @Test
  void aDeploymentWithoutSettingsNamesTheFilesThatItHasRead() throws Exception {
    Files.writeString(folder.resolve("server.properties"), "size=1");
    launch(TWO_LINES, "--spring.config.name=server");
    assertEquals(1, finish(), this::log);
    assertTrue(
        log().lines().anyMatch(line -> line.matches(".*url is not set.*server.properties.*")),
        this::log);
  }

  private void launch(String lines, String... options) throws IOException {
    Files.writeString(
        folder.resolve("application.properties"),
        lines.replace("STORE", URL).replace("NAME", name));
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(List.of("-XX:TieredStopAtLevel=1", Main.class.getName()));
    words.add("--holdfast.config.startup-timeout=2m");
    words.addAll(List.of(options));
    ProcessBuilder command = new ProcessBuilder(words);
    String classPath = System.getProperty("java.class.path") + File.pathSeparator + classes;
    command.environment().put("CLASSPATH", classPath);
    command.environment().put("XDG_CACHE_HOME", folder.resolve("cache").toString());
    process =
        command
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
  }

  private int finish() throws IOException, InterruptedException {
    process.getOutputStream().close();
    assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), this::log);
    return process.exitValue();
  }

  private String log() {
    try {
      return Files.readString(folder.resolve("log"));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
