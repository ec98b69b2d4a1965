package io.holdfast.server.input;

import io.holdfast.driver.shared.internal.DurationText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses human-readable durations, points in time and sizes. */
public final class Quantity {
  private static final Pattern SIZE = Pattern.compile("([0-9]{1,18})([kmgt]?)(i?b)?");
  private static final Pattern DATE = Pattern.compile("[0-9]{4}-");
  private static final Pattern WITHOUT_OFFSET =
      Pattern.compile("([0-9]{4}-[0-9]{2}-[0-9]{2}[T ])?[0-9]{1,2}:[0-9]{2}(:[0-9.]+)?");
  private static final String UNITS = "kmgt";

  private Quantity() {}

  /**
   * Parses a duration such as {@code 90s}, {@code 30m}, {@code 1h} or {@code 7d}.
   *
   * @throws IllegalArgumentException if it is invalid; the message shows the expected syntax
   */
  public static Duration time(String text) {
    return DurationText.parse(text)
        .orElseThrow(
            () ->
                new IllegalArgumentException(text + " is not a valid duration; use 30m, 1h or 7d"));
  }

  /**
   * Parses a point in time: a {@link #time duration} before now, or a date and time with its
   * offset, such as {@code 2026-03-01T12:00:00Z}. Anything before 1970 counts as the start of 1970.
   *
   * @throws IllegalArgumentException if it is invalid; the message shows the expected syntax
   */
  public static Instant moment(String text, Instant now) {
    if (WITHOUT_OFFSET.matcher(text).matches()) {
      throw new IllegalArgumentException(
          text
              + " has no time zone; give the date, the time and Z or an offset, as in"
              + " 2026-03-01T12:00:00Z or 2026-03-01T13:00+01:00");
    }
    try {
      Instant moment =
          DATE.matcher(text).lookingAt()
              ? OffsetDateTime.parse(text).toInstant()
              : now.minus(time(text));
      return moment.isBefore(Instant.EPOCH) ? Instant.EPOCH : moment;
    } catch (DateTimeException | IllegalArgumentException none) {
      throw new IllegalArgumentException(
          text + " is not a valid time; use 30m, 1h, 7d or 2026-03-01T12:00:00Z", none);
    }
  }

  /**
   * Reads a number of bytes such as {@code 4096}, {@code 64k}, {@code 500m} or {@code 2GiB}; units
   * are powers of 1,024.
   *
   * @throws IllegalArgumentException if it is invalid; the message shows the expected syntax
   */
  public static long bytes(String text) {
    Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
    if (size.matches()) {
      long unit = 1L << 10 * (UNITS.indexOf(size.group(2)) + (size.group(2).isEmpty() ? 0 : 1));
      long number = Long.parseLong(size.group(1));
      if (number <= Long.MAX_VALUE / unit) {
        return number * unit;
      }
    }
    throw new IllegalArgumentException(text + " is not a valid size; use 4096, 500m or 2g");
  }
}
