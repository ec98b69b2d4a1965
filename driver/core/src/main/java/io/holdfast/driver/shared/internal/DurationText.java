package io.holdfast.driver.shared.internal;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lengths of time as etcd's flags write them: numbers with units, {@code 1h30m}, {@code 1.5s}. */
public final class GoDuration {
  private static final int LENGTH_MAX = 64;

  /** Of a fraction; further ones are below a nanosecond. */
  private static final int DIGITS_MAX = 18;

  private static final Pattern PART =
      Pattern.compile("(\\d+(?:\\.\\d*)?|\\.\\d+)(ns|us|µs|ms|s|m|h)");
  private static final Pattern WHOLE = Pattern.compile("(\\d{1,9})(ms|s|m|h)");
  private static final Map<String, Long> UNIT_NANOS =
      Map.of(
          "ns", 1L,
          "us", 1_000L,
          "µs", 1_000L,
          "ms", 1_000_000L,
          "s", 1_000_000_000L,
          "m", 60_000_000_000L,
          "h", 3_600_000_000_000L);

  private GoDuration() {}

  /** The length of time; empty when the text is not one, is negative or does not fit 292 years. */
  public static Optional<Duration> parse(String text) {
    if (text.equals("0")) {
      return Optional.of(Duration.ZERO);
    }
    if (text.isEmpty() || text.length() > LENGTH_MAX) {
      return Optional.empty();
    }
    Matcher part = PART.matcher(text);
    long nanos = 0;
    int end = 0;
    try {
      while (part.find() && part.start() == end) {
        nanos = Math.addExact(nanos, nanos(part.group(1), UNIT_NANOS.get(part.group(2))));
        end = part.end();
      }
    } catch (ArithmeticException | NumberFormatException tooLong) {
      return Optional.empty();
    }
    return end == text.length() ? Optional.of(Duration.ofNanos(nanos)) : Optional.empty();
  }

  /** Parses the form of the libraries' settings: one positive integer with ms, s, m or h. */
  public static Optional<Duration> parseSetting(String text) {
    Matcher whole = WHOLE.matcher(text);
    long amount = whole.matches() ? Long.parseLong(whole.group(1)) : 0;
    return amount == 0
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(amount * (UNIT_NANOS.get(whole.group(2)) / 1_000_000)));
  }

  /** Without BigDecimal, which takes a new JVM a while, for the start of every member. */
  private static long nanos(String number, long unit) {
    int point = number.indexOf('.');
    String whole = point < 0 ? number : number.substring(0, point);
    long nanos = whole.isEmpty() ? 0 : Math.multiplyExact(Long.parseLong(whole), unit);
    String fraction =
        point < 0
            ? ""
            : number.substring(point + 1, Math.min(number.length(), point + 1 + DIGITS_MAX));
    return fraction.isEmpty()
        ? nanos
        : Math.addExact(
            nanos, (long) (Long.parseLong(fraction) * (unit / Math.pow(10, fraction.length()))));
  }
}
