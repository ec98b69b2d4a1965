package io.holdfast.scenarios.alerts;

import io.holdfast.harness.Flavor;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** The text of {@code src/main/monitoring/alerts.yaml}. */
record ShippedRules(String text) {
  static ShippedRules read() throws IOException {
    return new ShippedRules(
        Files.readString(Flavor.launcher().resolveSibling("src/main/monitoring/alerts.yaml")));
  }

  List<String> alerts() {
    return valuesOf("- alert");
  }

  List<String> runbooks() {
    return valuesOf("runbook");
  }

  private List<String> valuesOf(String key) {
    return Pattern.compile(key + ": (\\S+)")
        .matcher(text)
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  /** The same rules with seconds in place of minutes and hours; nothing else differs. */
  String shortened() {
    return text.replaceAll("for: \\d+m", "for: 1s")
        .replace("[5m]", "[10s]")
        .replaceAll("\\[\\d+[mh]]", "[20s]")
        .replaceAll("\\d+ \\* (3600|60)", "20");
  }
}
