package io.holdfast.server.cli.access;

import io.holdfast.driver.shared.internal.DurationText;
import io.holdfast.server.cli.access.OptionValues.Source;
import io.holdfast.server.cli.access.OptionValues.Value;
import java.time.Duration;

/** Lengths of time as etcdctl's flags write them: {@code 500ms}, {@code 5s}, {@code 1m30s}. */
final class Durations {
  private static final long DAY_MILLIS = 86_400_000;

  private Durations() {}

  static Duration of(OptionValues options, String option, String otherwise) {
    Value given = options.find(option).orElse(new Value(Source.FLAG, option, otherwise));
    long whole = Math.round(DurationText.parse(given.text()).orElse(Duration.ZERO).toNanos() / 1e6);
    if (whole < 1 || whole > DAY_MILLIS) {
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
