package io.holdfast.server.configuration.check.application;

import io.holdfast.server.configuration.check.rule.Finding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the findings for one application; a problem that several versions have is reported once.
 */
public final class Findings {
  private final Map<List<String>, Finding> byText = new LinkedHashMap<>();
  private int violations;

  /**
   * Adds a violation or warning, unless it is a duplicate or the maximum number is reached.
   *
   * @param origin a suffix for the message that says where the problem occurs, such as {@code "
   *     [application shop 1.2, profile prod]"}
   */
  public void add(Finding finding, String origin) {
    List<String> text = List.of(finding.key(), finding.message());
    Finding known = byText.get(text);
    boolean wanted =
        finding.violation()
            ? !isFull() && (known == null || !known.violation())
            : known == null && byText.size() < Finding.COUNT_MAX;
    if (wanted) {
      violations += finding.violation() ? 1 : 0;
      byText.put(
          text,
          new Finding(
              finding.key(),
              finding.property(),
              finding.message() + origin,
              finding.violation(),
              finding.topic()));
    }
  }

  /** Whether the maximum number of violations is reached. */
  boolean isFull() {
    return violations >= Finding.COUNT_MAX;
  }

  public List<Finding> all() {
    return List.copyOf(byText.values());
  }
}
