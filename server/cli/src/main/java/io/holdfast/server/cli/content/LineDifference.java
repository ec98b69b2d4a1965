package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Plan;
import io.holdfast.formats.flags.FlagComparison;
import io.holdfast.formats.flags.FlagDocument;
import io.holdfast.formats.text.Utf8;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.cli.text.TerminalText;
import java.util.List;
import java.util.Optional;

/**
 * Shows the difference between two values line by line, omitting their common first and last lines.
 */
public final class LineDifference {
  private LineDifference() {}

  /**
   * Returns the difference between two values.
   *
   * @param before empty if the key did not exist
   * @param after empty if the key is deleted
   * @return removed lines prefixed with "- " and added ones with "+ ", each ending with a line
   *     break
   */
  public static String of(Optional<Bytes> before, Optional<Bytes> after) {
    return before
        .flatMap(old -> after.flatMap(now -> ofFlags(old.asUtf8(), now.asUtf8())))
        .orElseGet(() -> ofLines(before, after));
  }

  /**
   * Compares two feature flag documents flag by flag. Returns empty if a value is not such a
   * document, or no flag differs.
   */
  private static Optional<String> ofFlags(String before, String after) {
    return FlagDocument.mayBeIn(before) && FlagDocument.mayBeIn(after)
        ? FlagComparison.of(before, after)
            .filter(flags -> !flags.isEmpty())
            .map(
                flags ->
                    flags.stream()
                        .map(one -> new Plan.FlagChange(one.name(), one.before(), one.after()))
                        .toList())
            .map(flags -> PlanText.flags(flags, ""))
        : Optional.empty();
  }

  private static String ofLines(Optional<Bytes> before, Optional<Bytes> after) {
    List<String> old = before.map(LineDifference::lines).orElse(List.of());
    List<String> now = after.map(LineDifference::lines).orElse(List.of());
    int shorter = Math.min(old.size(), now.size());
    int start = 0;
    while (start < shorter && old.get(start).equals(now.get(start))) {
      start++;
    }
    int end = 0;
    while (end < shorter - start
        && old.get(old.size() - 1 - end).equals(now.get(now.size() - 1 - end))) {
      end++;
    }
    StringBuilder text = new StringBuilder();
    if (start > 0) {
      text.append("  (line ").append(start + 1).append(")\n");
    }
    old.subList(start, old.size() - end).forEach(line -> add(text, "- ", line));
    now.subList(start, now.size() - end).forEach(line -> add(text, "+ ", line));
    return text.toString();
  }

  /**
   * Returns the difference, which if {@code masked} shows only that a value was removed or added.
   */
  public static String of(Optional<Bytes> before, Optional<Bytes> after, boolean masked) {
    return masked
        ? (before.isPresent() ? "- ***\n" : "") + (after.isPresent() ? "+ ***\n" : "")
        : of(before, after);
  }

  private static void add(StringBuilder text, String sign, String line) {
    text.append(sign).append(TerminalText.line(line)).append('\n');
  }

  /** Splits a value into lines. A final line break adds an empty line, so that it is visible. */
  private static List<String> lines(Bytes value) {
    Optional<String> text = Utf8.text(value.toByteArray());
    return text.isPresent()
        ? List.of(text.get().split("\n", -1))
        : List.of("(" + value.length() + " bytes that are no text)");
  }
}
