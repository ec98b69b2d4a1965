package io.holdfast.scenarios.everyday;

import static io.holdfast.scenarios.everyday.EverydaySituations.FOLDER;
import static io.holdfast.scenarios.everyday.EverydaySituations.situations;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.fault.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * The ordinary situations of {@code integration-tests/everyday}, as anyone can go through them with
 * the script beside that folder. Those that a module's own tests cover are left to these. The first
 * to run: it takes longest, and others fit beside it. The commands are in {@link
 * EverydayCommandsIT}.
 */
@Tag("process")
@Order(1)
class EverydayIT {
  @TestFactory
  @Tag("everyday")
  Stream<DynamicTest> driver() {
    return situations("driver");
  }

  @TestFactory
  @Tag("everyday")
  Stream<DynamicTest> figures() {
    return situations("figures");
  }

  @TestFactory
  @Tag("everyday")
  Stream<DynamicTest> http() {
    return situations("http");
  }

  @TestFactory
  @Tag("member-features")
  Stream<DynamicTest> limits() {
    return situations("limits");
  }

  @TestFactory
  @Tag("everyday")
  Stream<DynamicTest> monitoring() {
    assumeTrue(Needs.programs("promtool"));
    return situations("monitoring");
  }

  @TestFactory
  @Tag("everyday")
  Stream<DynamicTest> packages() {
    assumeTrue(Needs.programs("dpkg-deb"));
    return situations("packages");
  }

  @TestFactory
  @Tag("member-features")
  Stream<DynamicTest> rights() {
    return situations("rights");
  }

  @TestFactory
  @Tag("everyday")
  Stream<DynamicTest> scripts() {
    return situations("scripts");
  }

  @TestFactory
  @Tag("everyday")
  Stream<DynamicTest> settings() {
    return situations("settings");
  }

  @TestFactory
  @Tag("member-features")
  Stream<DynamicTest> stops() {
    return situations("stops");
  }

  /** Those of the other files are covered by the tests of modules. */
  @Test
  void noGroupIsLeftOut() throws IOException {
    Set<String> groups = new TreeSet<>();
    try (Stream<Path> files = Files.list(FOLDER.resolve("everyday"))) {
      for (Path file : files.toList()) {
        if (Files.readString(file).lines().anyMatch(line -> line.startsWith("row "))) {
          groups.add(file.getFileName().toString().replace(".sh", ""));
        }
      }
    }
    assertEquals(
        Set.of(
            "command-line",
            "files",
            "driver",
            "figures",
            "http",
            "limits",
            "monitoring",
            "packages",
            "rights",
            "scripts",
            "settings",
            "stops"),
        groups);
  }
}
