package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.text.WorkMeter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The syntax of the cron expressions in Spring's {@code @Scheduled}. */
final class SpringCron {
  private static final Pattern MACRO =
      Pattern.compile("(?i)@(yearly|annually|monthly|weekly|daily|midnight|hourly)");
  private static final String NUMBER = "(\\+?\\d{1,9})";
  private static final String POSITIVE = "\\+?0*+\\d{1,10}";
  private static final Pattern RANGE =
      Pattern.compile("(?:\\*|" + NUMBER + "(?:-" + NUMBER + ")?)(?:/" + POSITIVE + ")?");

  /** The fields of a cron expression, in order. */
  private enum Position {
    SECOND(0, 59, "", ""),
    MINUTE(0, 59, "", ""),
    HOUR(0, 23, "", ""),
    DAY(1, 31, "", "\\?|LW?|L-" + POSITIVE + "|" + NUMBER + "W"),
    MONTH(1, 12, "JANFEBMARAPRMAYJUNJULAUGSEPOCTNOVDEC", ""),
    WEEKDAY(0, 7, "MONTUEWEDTHUFRISATSUN", "\\?|" + NUMBER + "(?:L|#" + POSITIVE + ")");

    private final int min;
    private final int max;

    /**
     * The three-letter names of the months or weekdays, concatenated. The first has the value 1.
     */
    private final String names;

    /**
     * Matches the Quartz-style values that this cron field allows besides numbers and ranges, such
     * as {@code ?}, {@code L} (last day) or {@code 5#2} (second Friday).
     */
    private final Pattern special;

    Position(int min, int max, String names, String special) {
      this.min = min;
      this.max = max;
      this.names = names;
      this.special = Pattern.compile(special);
    }

    boolean accepts(String field) {
      String text = names.isEmpty() ? field : field.toUpperCase(Locale.ROOT);
      for (int at = 0; at < names.length(); at += 3) {
        text = text.replace(names.substring(at, at + 3), Integer.toString(at / 3 + 1));
      }
      return Stream.of(text.split(",", -1)).allMatch(this::acceptsPart);
    }

    private boolean acceptsPart(String part) {
      Matcher range = RANGE.matcher(part);
      if (range.matches()) {
        int from = number(range.group(1), min);
        int to = number(range.group(2), from);
        // Sunday is both 0 and 7.
        return has(from) && has(to) && (from <= to || (this == WEEKDAY && from == max));
      }
      Matcher other = special.matcher(part);
      return !part.isEmpty() && other.matches() && has(number(other.group(1), min));
    }

    private boolean has(int value) {
      return value >= min && value <= max;
    }

    private static int number(String digits, int absent) {
      return digits == null ? absent : Integer.parseInt(digits);
    }
  }

  private SpringCron() {}

  static boolean isValid(String value) {
    Position[] positions = Position.values();
    WorkMeter.hold(32L * value.length());
    List<String> fields =
        Stream.of(value.split(" ", -1)).map(String::trim).filter(one -> !one.isEmpty()).toList();
    return value.equals("-")
        || MACRO.matcher(value.trim()).matches()
        || (fields.size() == positions.length
            && IntStream.range(0, positions.length)
                .allMatch(at -> positions[at].accepts(fields.get(at))));
  }
}
