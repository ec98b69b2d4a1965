package io.holdfast.scenarios.everyday;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.holdfast.harness.Programs;
import io.holdfast.harness.Programs.Outcome;
import io.holdfast.harness.fault.Needs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Goes through a group of {@code integration-tests/everyday}, and makes a test of each row. */
final class EverydaySituations {
  private static final Duration PATIENCE = Duration.ofMinutes(15);
  private static final String PASSED = "ok      ";
  private static final String FAILED = "FAILED  ";

  static final Path FOLDER = Path.of(System.getProperty("holdfast.root"), "integration-tests");

  private EverydaySituations() {}

  static Stream<DynamicTest> situations(String group) {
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
