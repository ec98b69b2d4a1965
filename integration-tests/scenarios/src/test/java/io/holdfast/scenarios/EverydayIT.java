package io.holdfast.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.holdfast.harness.Programs;
import io.holdfast.harness.Programs.Outcome;
import io.holdfast.harness.fault.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The ordinary situations of {@code integration-tests/everyday}, as anyone can go through them with
 * the script beside that folder. Those that a module's own tests cover are left to these. The first
 * to run: it takes longest, so its groups run beside each other.
 */
@Tag("process")
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
class EverydayIT {
  private static final Duration PATIENCE = Duration.ofMinutes(15);
  private static final String PASSED = "ok      ";
  private static final String FAILED = "FAILED  ";

  private static final Path FOLDER =
      Path.of(System.getProperty("holdfast.root"), "integration-tests");

  /** A group each, so that only this one is gone through again when one of its rows fails. */
  @TestFactory
  Stream<DynamicTest> commandLine() {
    return situations("command-line");
  }

  @TestFactory
  Stream<DynamicTest> driver() {
    return situations("driver");
  }

  @TestFactory
  Stream<DynamicTest> figures() {
    return situations("figures");
  }

  @TestFactory
  Stream<DynamicTest> http() {
    return situations("http");
  }

  @TestFactory
  Stream<DynamicTest> limits() {
    return situations("limits");
  }

  @TestFactory
  Stream<DynamicTest> monitoring() {
    assumeTrue(Needs.programs("promtool"));
    return situations("monitoring");
  }

  @TestFactory
  Stream<DynamicTest> packages() {
    assumeTrue(Needs.programs("dpkg-deb"));
    return situations("packages");
  }

  @TestFactory
  Stream<DynamicTest> rights() {
    return situations("rights");
  }

  @TestFactory
  Stream<DynamicTest> settings() {
    return situations("settings");
  }

  @TestFactory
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
            "driver",
            "figures",
            "http",
            "limits",
            "monitoring",
            "packages",
            "rights",
            "settings",
            "stops"),
        groups);
  }

  private static Stream<DynamicTest> situations(String group) {
    assumeTrue(Needs.programs("bash", "etcdctl", "curl", "openssl", "python3"));
    String script = FOLDER.resolve("everyday.sh").toString();
    Outcome outcome =
        Programs.run(List.of("bash", script, "--processes", "--group", group), Map.of(), PATIENCE);
    List<String> rows =
        outcome
            .out()
            .lines()
            .filter(line -> line.matches("(" + PASSED + "|" + FAILED + ").*"))
            .toList();
    assertFalse(rows.isEmpty(), outcome.out() + outcome.err());
    assertTrue(
        outcome.out().matches("(?s).*\\n[0-9]+ passed, [0-9]+ failed\\s*"),
        () -> "the script did not reach its end: " + outcome.err());
    return rows.stream()
        .map(
            row ->
                dynamicTest(
                    row.substring(PASSED.length()),
                    () -> assertTrue(row.startsWith(PASSED), () -> detail(outcome.out(), row))));
  }

  /** What the script printed below a row: the output of the situation that failed. */
  private static String detail(String output, String row) {
    return output
        .substring(output.indexOf(row))
        .lines()
        .skip(1)
        .takeWhile(line -> line.startsWith("        | "))
        .reduce("", (all, line) -> all + line.substring(10) + "\n");
  }
}
