package io.holdfast.scenarios.alerts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Flavor;
import io.holdfast.harness.Programs;
import io.holdfast.harness.Programs.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The page of one alert, whose commands are run as they stand there. */
record Runbook(String alert) {
  private static final Pattern COMMANDS = Pattern.compile("(?s)```sh\n(.*?)```");

  String path() {
    return "docs/alerts/" + alert + ".md";
  }

  String section(String heading) throws IOException {
    String page = Files.readString(Flavor.launcher().resolveSibling(path()));
    Matcher section = Pattern.compile("(?s)\n## " + heading + "\n(.*?)(\n## |$)").matcher(page);
    assertTrue(section.find(), path() + " has no section " + heading);
    return section.group(1);
  }

  /** What the commands of the diagnosis print; they may fail, since something is wrong. */
  String diagnose(Map<String, String> variables) throws IOException {
    Outcome outcome = run("Diagnosis", "-uc", variables);
    return outcome.out() + outcome.err();
  }

  void mitigate(Map<String, String> variables) throws IOException {
    Outcome outcome = run("Mitigation", "-euc", variables);
    assertEquals(0, outcome.exitCode(), () -> path() + ": " + outcome);
  }

  private Outcome run(String heading, String shellOptions, Map<String, String> variables)
      throws IOException {
    Matcher commands = COMMANDS.matcher(section(heading));
    assertTrue(commands.find(), path() + " has no commands under " + heading);
    return Programs.run(
        List.of("bash", shellOptions, commands.group(1)), variables, DrillSite.PATIENCE);
  }
}
