package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A starter whose stored values have no effect says so. */
@Tag("process")
@ExtendWith(OutputCaptureExtension.class)
class NoEffectIT extends WithStore {
  /** Starts without a URL, and then with the starter disabled. */
  static final class Main {
    private Main() {}

    public static void main(String[] arguments) {
      for (String enabled : List.of("true", "false")) {
        new SpringApplicationBuilder(Main.class)
            .web(WebApplicationType.NONE)
            .run("--spring.config.name=server", "--holdfast.config.enabled=" + enabled)
            .close();
      }
    }
  }

  @Test
  void aDeploymentWithoutAUrlNamesTheFilesThatItHasRead(@TempDir Path directory)
      throws IOException, InterruptedException {
    Files.writeString(directory.resolve("server.properties"), "size=1");
    Files.writeString(directory.resolve("application.properties"), "holdfast.config.url=" + URL);
    Path log = directory.resolve("log");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder command =
        new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", Main.class.getName());
    command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    Process process =
        command
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    } finally {
      process.destroyForcibly();
    }

    String output = Files.readString(log);
    assertEquals(0, process.exitValue(), output);
    List<String> lines =
        output.lines().filter(line -> line.contains("Holdfast config source")).toList();
    assertEquals(1, lines.size(), output);
    assertTrue(
        lines.get(0).matches(".*WARN.*url is not set.*server.properties.*enabled=false"), output);
  }

  @Test
  void aTestWithoutAUrlIsQuiet(CapturedOutput log) {
    settings.remove("spring.config.import");
    start();
    assertFalse(log.getAll().contains("Holdfast config source"), log::getAll);
  }

  @Test
  void aFileAboveTheStoreIsNamed(CapturedOutput log) {
    change("size=2", "color=red");
    OriginTrackedMapPropertySource file =
        new OriginTrackedMapPropertySource("site.yaml", Map.of("size", "1", "color", "red"));
    new SpringApplicationBuilder(Minimal.class)
        .properties(settings)
        .initializers(own -> own.getEnvironment().getPropertySources().addFirst(file))
        .run()
        .close();
    assertTrue(
        log.getAll()
            .contains("values of size have no effect, because the property source 'site.yaml'"),
        log::getAll);
  }
}
