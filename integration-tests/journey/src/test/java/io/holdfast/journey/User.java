package io.holdfast.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Flavor;
import io.holdfast.harness.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A user's shell in the journey's folder, with {@code holdfast} on the path.
 *
 * @param profile the commands that run first, and set the endpoints and credentials
 */
record User(Path folder, String profile) {
  /** Runs commands that must succeed, and returns their standard output. */
  String run(String script) {
    Programs.Outcome outcome = attempt(script);
    assertEquals(0, outcome.exitCode(), script + "\n" + outcome.out() + outcome.err());
    return outcome.out();
  }

  /** Runs commands that must fail with an error message that contains the reason. */
  void assertRefused(String script, String reason) {
    Programs.Outcome outcome = attempt(script);
    assertNotEquals(0, outcome.exitCode(), script + "\n" + outcome.out());
    assertTrue(outcome.err().contains(reason), script + "\n" + outcome.err());
  }

  Programs.Outcome attempt(String script) {
    return Programs.run(
        List.of("bash", "-euo", "pipefail", "-c", "cd \"$WORK\"\n" + profile + "\n" + script),
        Map.of(
            "WORK", folder.toString(),
            "PATH", Flavor.launcher().getParent() + ":" + System.getenv("PATH"),
            "HOLDFAST_BUILD", "never",
            "HOLDFAST_DIAL_TIMEOUT", "60s",
            "HOLDFAST_COMMAND_TIMEOUT", "60s"),
        Journey.TIMEOUT);
  }
}
