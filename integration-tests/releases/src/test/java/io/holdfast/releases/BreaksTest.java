package io.holdfast.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One line describes one intended break. */
@Tag("unit")
class BreaksTest {
  @Test
  void eachBreakHasAnUpgradeStepInTheChangelog() throws IOException {
    String changelog = Files.readString(Build.current().root().resolve("CHANGELOG.md"));
    List<String> rows = changelog.lines().filter(line -> line.startsWith("| ")).toList();
    for (String step : Breaks.read().upgradeSteps()) {
      assertTrue(rows.stream().anyMatch(row -> row.contains(step)), "no upgrade step has: " + step);
    }
  }

  @Test
  void aLineAllowsAllDifferencesOfItsBreakAndNoOther() {
    Breaks breaks = new Breaks(List.of("# note", "flags: --old ;; options: .*--old // Use --old"));
    assertEquals("", Report.of("flags", List.of("--old is lost"), breaks));
    assertEquals(List.of("options: .*--old"), breaks.unused());
    String report = Report.of("options", List.of("a: --old", "b: --old", "b: --other"), breaks);
    assertEquals(
        List.of("options: b: --other"), report.lines().filter(l -> l.contains("--")).toList());
    assertEquals(List.of(), breaks.unused());
  }

  @Test
  void aLineCanApplyItsUpgradeStepInsteadOfAllowingDifferences() {
    Breaks breaks = new Breaks(List.of("^local restore => $0 --as-before // Restore"));
    assertEquals("client get a", breaks.upgraded("client get a"));
    assertEquals(1, breaks.unused().size());
    assertEquals("local restore --as-before a.db", breaks.upgraded("local restore a.db"));
    assertEquals(List.of(), breaks.unused());
    assertFalse(breaks.allows("local restore a.db: exit changed from 0 to 1"));
  }

  @Test
  void aScenarioThatStopsFailsWhateverIsAllowed() {
    Breaks breaks = new Breaks(List.of(". // Anything"));
    assertEquals(
        "s stopped early, so its later steps were not checked: why",
        new Run(new Facts(), "why").compare("s", new Facts(), breaks));
  }

  @Test
  void aBreakNeedsAnUpgradeStep() {
    assertThrows(IllegalArgumentException.class, () -> new Breaks(List.of("flags: --old // ")));
  }
}
