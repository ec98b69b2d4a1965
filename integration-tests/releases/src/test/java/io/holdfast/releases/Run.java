package io.holdfast.releases;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * What this build returned for the steps of a recorded scenario.
 *
 * @param stopped why the scenario ended early; empty if it did not
 */
record Run(Facts found, String stopped) {
  /** Runs recorded steps, so that editing a scenario changes no record. */
  static Run of(Release release, String scenario, List<String> steps, Path scratch)
      throws IOException, InterruptedException {
    Facts results = new Facts();
    try {
      release.run(Build.current(), scenario, steps, scratch, results);
      return new Run(results, "");
    } catch (IllegalStateException stopped) {
      return new Run(results, stopped.getMessage());
    }
  }

  /** Returns the report of the differences from the recorded results. */
  String compare(String part, Facts recorded, Breaks breaks) {
    if (stopped.isEmpty()) {
      return Report.of(part, recorded.brokenIn(found), breaks);
    }
    // The cause is often a difference in an earlier step.
    return Report.of(part, recorded.only(found.names()).brokenIn(found), breaks)
        + part
        + " stopped early, so its later steps were not checked: "
        + stopped;
  }
}
