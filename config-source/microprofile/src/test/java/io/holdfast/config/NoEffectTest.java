package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log says when stored values have no effect. */
@Tag("process")
@Tag("library-features")
class NoEffectTest extends ContainerWithStore {
  @TempDir private Path directory;

  /** Builds a Config outside a test. */
  static final class Main {
    private Main() {}

    public static void main(String[] arguments) {
      ConfigProvider.getConfig();
    }
  }

  @Singleton
  static class Tokens {
    @Inject
    @ConfigProperty(name = "mp.jwt.verify.issuer", defaultValue = "a")
    String issuer;
  }

  private String logOfDeployment(String option, int exitCode)
      throws IOException, InterruptedException {
    Path output = directory.resolve("log");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder command =
        new ProcessBuilder(java, "-Duser.language=en", option, Main.class.getName());
    command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    Process process = command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertTrue(process.waitFor(2, TimeUnit.MINUTES));
    } finally {
      process.destroyForcibly();
    }
    assertEquals(exitCode, process.exitValue(), Files.readString(output));
    return Files.readString(output);
  }

  @Test
  void aDeploymentWithoutSettingsFailsUnlessItIsDisabled()
      throws IOException, InterruptedException {
    String output = logOfDeployment("-Dholdfast.config.enabled=true", 1);
    assertTrue(output.matches("(?s).*url is not set[^\n]*looked in application.prop.*"), output);
    output = logOfDeployment("-Dholdfast.config.enabled=false", 0);
    assertFalse(output.contains("WARN"), output);
  }

  /** Builds the Config of an application that has this file. */
  private List<String> warningsWith(String properties) throws IOException {
    Path folder = Files.createDirectories(directory.resolve("META-INF"));
    Files.writeString(folder.resolve("microprofile-config.properties"), properties);
    Thread thread = Thread.currentThread();
    ClassLoader own = thread.getContextClassLoader();
    log.clear();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, own)) {
      thread.setContextClassLoader(loader);
      config();
      return logged(Level.WARNING);
    } finally {
      thread.setContextClassLoader(own);
    }
  }

  @Test
  void aFileWithAHigherOrdinalIsNamed() throws IOException {
    List<String> warnings = warningsWith("config_ordinal=1000");
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(
        warnings
            .get(0)
            .matches(".*microprofile-config.properties.*config_ordinal=1000.*config.ordinal=1001"),
        warnings::toString);
    assertEquals(List.of(), warningsWith("config_ordinal=200"));
    assertEquals(List.of(), warningsWith("config_ordinal=1000\nholdfast.config.ordinal=275"));
  }

  @Test
  void aFileOfTheLocationsSettingIsNamedIfItHidesAValue() throws IOException {
    Path file = Files.writeString(directory.resolve("site.properties"), "size=1");
    set("smallrye.config.locations", file.toUri().toString());
    assertEquals(List.of(), warningsWith(""));
    connection.put("config/demo/size", "2");
    String warnings = warningsWith("").toString();
    assertTrue(warnings.matches(".*values of size have no effect.*site.properties.*"), warnings);
  }

  @Test
  void anUnknownSettingTakesAShortLine() throws IOException {
    List<String> warnings = warningsWith("holdfast.config.repport=true");
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).length() < 200, warnings::toString);
  }

  @Test
  void aSettingOfTheRuntimeKeepsItsValueInABeanToo() throws InterruptedException {
    startContainer(Tokens.class);
    assertEquals("a", bean(Tokens.class).issuer);

    change(Map.of("mp.jwt.verify.issuer", "b"));

    assertEquals("a", bean(Tokens.class).issuer);
    String warnings = logged(Level.WARNING).toString();
    assertTrue(
        warnings.contains("by the runtime. It keeps its previous value until the restart"),
        warnings);
  }
}
