package io.holdfast.server.cli.access;

import io.holdfast.driver.shared.internal.GoDuration;
import io.holdfast.server.cli.access.OptionValues.Source;
import io.holdfast.server.cli.access.OptionValues.Value;
import java.time.Duration;
import java.util.regex.Pattern;

/** Lengths of time as etcdctl's flags write them: {@code 500ms}, {@code 5s}, {@code 1m30s}. */
final class Durations {
  private static final Pattern FORM = Pattern.compile("(?:\\d{1,9}(?:\\.\\d{1,9})?(?:ms|s|m|h))+");
  private static final long DAY_MILLIS = 86_400_000;

  private Durations() {}

  static Duration of(OptionValues options, String option, String otherwise) {
    Value given = options.find(option).orElse(new Value(Source.FLAG, option, otherwise));
    long whole = Math.round(GoDuration.parse(given.text()).orElse(Duration.ZERO).toNanos() / 1e6);
    if (whole < 1 || whole > DAY_MILLIS || !FORM.matcher(given.text()).matches()) {
      throw CommandFailure.usage(
          given.name() + "=" + given.text() + ": invalid duration",
          "Use a number with a unit, such as 500ms, 5s or 1m30s, from 1ms to 24h.");
    }
    return Duration.ofMillis(whole);
  }

  /** In a form that the driver and people read. */
  static String text(Duration duration) {
    long millis = duration.toMillis();
    return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
  }
}
