package io.holdfast.releases;

import java.util.List;

/** What the check prints about one part of a record; empty if the part passes. */
final class Report {
  private Report() {}

  static String of(String part, List<String> differences, Breaks breaks) {
    List<String> lines =
        differences.stream()
            .map(text -> part + ": " + text)
            .filter(line -> !breaks.allows(line))
            .toList();
    return lines.isEmpty()
        ? ""
        : "This build differs from the release:\n"
            + String.join("\n", lines)
            + "\nRestore the old behavior. If the break is intended, add a line to "
            + Breaks.FILE
            + ", and an upgrade step to CHANGELOG.md.\n";
  }

  static void assertEmpty(String report) {
    if (!report.isEmpty()) {
      throw new AssertionError(report);
    }
  }
}
