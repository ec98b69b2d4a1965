package io.holdfast.releases;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * A value that is lost or changed.
 *
 * @param name the name of the fact, such as the step of a scenario
 * @param path where in the fact the value is; empty for the whole
 * @param is null if the value is lost
 */
record Difference(String name, String path, JsonNode was, JsonNode is) {
  private static final int VALUE_LENGTH = 120;

  /** How much of two long values is shown before the first character that differs. */
  private static final int CONTEXT = 30;

  /** The modifiers that say how a step is recorded, and not what it does. */
  private static final Pattern RECORDING =
      Pattern.compile(
          " @(until|keep|id|hex|prose|match|vary|mask|begins|unordered)\\b(?:[^\\s']|'[^']*')*+");

  /** Returns the line that is printed, and that {@link Breaks} are matched against. */
  String line() {
    String before = was.toString();
    String after = is == null ? "" : is.toString();
    int[] old = before.codePoints().toArray();
    int[] present = after.codePoints().toArray();
    boolean fits = Math.max(old.length, present.length) <= VALUE_LENGTH;
    int from = fits ? 0 : Math.max(0, Arrays.mismatch(old, present) - CONTEXT);
    return line(excerpt(old, from), excerpt(present, from));
  }

  private String line(String before, String after) {
    String fact = RECORDING.matcher(name).replaceAll("");
    String subject = path.isEmpty() ? fact : fact + ": " + path;
    if (is == null) {
      return subject + " is lost" + (was.isBoolean() ? "" : " (was " + before + ")");
    }
    return subject + " changed from " + before + " to " + after;
  }

  private static String excerpt(int[] text, int from) {
    int length = Math.min(VALUE_LENGTH, text.length - from);
    return (from > 0 ? "..." : "")
        + new String(text, from, length)
        + (from + length < text.length ? "..." : "");
  }
}
