package io.holdfast.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.driver.Drivers;
import io.holdfast.harness.RealStore;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The one jar for database tools; the build says where it is, once it is packed. */
@Tag("process")
@Tag("driver-features")
class RealOneJarTest {
  private final Path jar = Path.of(System.getProperty("holdfast.jdbc.jar", "not packed"));
  @TempDir private Path classes;

  @BeforeEach
  void requireJar() {
    assumeTrue(Files.exists(jar), "the jar for tools is not packed");
  }

  @Test
  void aFreshJvmNeedsNothingElse() throws IOException, InterruptedException {
    String program = OneJarProgram.class.getName();
    String file = program.replace('.', '/') + ".class";
    Files.createDirectories(classes.resolve(file).getParent());
    try (InputStream compiled = getClass().getClassLoader().getResourceAsStream(file)) {
      Files.copy(compiled, classes.resolve(file));
    }
    try (RealStore store = RealStore.borrow();
        io.holdfast.driver.Connection connection = Drivers.connect(store.url())) {
      connection.put("config/a", "1");
      connection.put("other", "2");
      Process tool =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-cp",
                  jar + File.pathSeparator + classes,
                  program,
                  "jdbc:" + store.url())
              .redirectErrorStream(true)
              .start();
      String printed = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(
          String.join(
              System.lineSeparator(),
              "config/a=1",
              "Table \"MISSING\" not found; SQL statement:",
              HoldfastDriver.class.getName() + " false",
              ""),
          printed);
      assertEquals(0, tool.waitFor());
    }
  }

  /** Whatever has another name would meet the same library of a tool. */
  @Test
  void everyClassIsHoldfasts() throws IOException {
    try (JarFile content = new JarFile(jar.toFile())) {
      content.stream()
          .map(entry -> entry.getName())
          .filter(name -> !name.startsWith("META-INF/"))
          .forEach(name -> assertTrue(name.equals("io/") || name.startsWith("io/holdfast/"), name));
      assertTrue(content.getEntry("META-INF/THIRD-PARTY.txt") != null);
    }
  }
}
