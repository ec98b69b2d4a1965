package io.holdfast.scenarios.alerts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Flavor;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No alert is shipped without a drill and a runbook. */
@Tag("unit")
class EveryAlertTest {
  @Test
  void hasADrill() throws IOException {
    List<String> drilled =
        Stream.of(AlertDrillsIT.class.getDeclaredMethods())
            .filter(method -> method.isAnnotationPresent(Drill.class))
            .flatMap(method -> Stream.of(method.getAnnotation(Drill.class).value()))
            .distinct()
            .sorted()
            .toList();
    assertEquals(ShippedRules.read().alerts().stream().sorted().toList(), drilled);
  }

  @Test
  void linksToItsRunbook() throws IOException {
    ShippedRules rules = ShippedRules.read();
    List<Runbook> runbooks = rules.alerts().stream().map(Runbook::new).toList();
    assertEquals(runbooks.stream().map(Runbook::path).toList(), rules.runbooks());
    String index = Files.readString(Flavor.launcher().resolveSibling("docs/operate/monitor.md"));
    for (Runbook runbook : runbooks) {
      assertTrue(index.contains("(../alerts/" + runbook.alert() + ".md)"), runbook.alert());
      for (String heading : List.of("Meaning", "Impact", "Diagnosis", "Mitigation")) {
        assertFalse(runbook.section(heading).isBlank(), runbook.path() + ": " + heading);
      }
    }
  }
}
