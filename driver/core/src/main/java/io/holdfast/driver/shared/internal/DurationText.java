package io.holdfast.driver.shared.internal;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the durations of all flags, options and settings: a sum of numbers with units, such as
 * {@code 500ms}, {@code 1.5s}, {@code 1h30m} or {@code 7d}. It accepts what etcd does, and also
 * days, upper case, a decimal comma, spaces before a unit and a sign before each number.
 */
public final class DurationText {
  /** Of a fraction; further ones are below a nanosecond. */
  private static final int DIGITS_MAX = 18;

  private static final Pattern PART =
      Pattern.compile("([-+]?)(?=[.,]?\\d)(\\d*+)(?:[.,](\\d*+))? *+([nu\u00b5\u03bcm]s|[smhd])");

  /** Microseconds are written with the micro sign and with the Greek letter mu. */
  private static final Map<String, Long> UNIT_NANOS =
      Map.of(
          "ns", 1L,
          "us", 1_000L,
          "\u00b5s", 1_000L,
          "\u03bcs", 1_000L,
          "ms", 1_000_000L,
          "s", 1_000_000_000L,
          "m", 60_000_000_000L,
          "h", 3_600_000_000_000L,
          "d", 86_400_000_000_000L);

  private DurationText() {}

  /**
   * Returns the duration, or empty if it is invalid or negative. One above 292 years counts as 292
   * years, so that {@link Duration#toNanos} never fails.
   */
  public static Optional<Duration> parse(String text) {
    if (text.equals("0")) {
      return Optional.of(Duration.ZERO);
    }
    Matcher part = PART.matcher(text.toLowerCase(Locale.ROOT));
    int length = part.regionEnd();
    Duration sum = Duration.ZERO;
    int end = 0;
    do {
      if (!part.region(end, length).lookingAt()) {
        return Optional.empty();
      }
      long nanos = nanos(part.group(2), part.group(3), UNIT_NANOS.get(part.group(4)));
      sum = sum.plusNanos(part.group(1).equals("-") ? -nanos : nanos);
      end = part.end();
    } while (end < length);
    Duration longest = Duration.ofNanos(Long.MAX_VALUE);
    return sum.isNegative()
        ? Optional.empty()
        : Optional.of(sum.compareTo(longest) > 0 ? longest : sum);
  }

  /** Parses a timeout or interval of the libraries, which is at least a millisecond. */
  public static Optional<Duration> parseSetting(String text) {
    return parse(text).filter(duration -> duration.toMillis() > 0);
  }

  /** Without BigDecimal, which takes a new JVM a while, for the start of every member. */
  private static long nanos(String whole, String fraction, long unit) {
    String digits =
        fraction == null ? "" : fraction.substring(0, Math.min(fraction.length(), DIGITS_MAX));
    long fractionNanos =
        (long) (Long.parseLong("0" + digits) * (unit / Math.pow(10, digits.length())));
    try {
      return Math.addExact(Math.multiplyExact(Long.parseLong("0" + whole), unit), fractionNanos);
    } catch (ArithmeticException | NumberFormatException tooLong) {
      return Long.MAX_VALUE;
    }
  }
}
