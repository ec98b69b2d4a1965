package io.holdfast.driver.shared.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
class DurationTextTest {
  @ParameterizedTest
  @CsvSource({"500ms,PT0.5S", "05s,PT5S", "1m30s,PT1M30S", "1ms,PT0.001S", "999us,", "0s,", "5,"})
  void aSettingIsAtLeastAMillisecond(String text, Duration expected) {
    assertEquals(Optional.ofNullable(expected), DurationText.parseSetting(text));
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "5m, 300000000000",
    "1h30m0.5s, 5400500000000",
    "1.5s, 1500000000",
    ".25ms, 250000",
    "7.us, 7000",
    "1\u00b5s2\u03bcs, 3000",
    "0.999999999s, 999999999",
    "1.0000000000000000000000001s, 1000000000",
    "2562047h47m16.854775807s, 9223372036854775807"
  })
  void readsWhatGoWrites(String text, long nanos) {
    assertEquals(Optional.of(Duration.ofNanos(nanos)), DurationText.parse(text));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          7d      | P7D
          1D12H   | PT36H
          1h30M   | PT90M
          10 MS   | PT0.01S
          1,5s    | PT1.5S
          +5m     | PT5M
          1h-15m  | PT45M
          """)
  void readsWhatEtcdDoesNot(String text, Duration expected) {
    assertEquals(Optional.of(expected), DurationText.parse(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"2562048h", "999999999h", "99999999999999999999ns", "2562047h48m"})
  void aVeryLongDurationStillFitsIntoNanoseconds(String text) {
    assertEquals(Long.MAX_VALUE, DurationText.parse(text).orElseThrow().toNanos());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "5", "-1s", "s", ".s", "1s2", "5x", "1m-2m", "1.2.3s", "5 m s"})
  void refusesTheRest(String text) {
    assertEquals(Optional.empty(), DurationText.parse(text));
  }

  @Test
  void fractionsAreRightToTheNanosecond() {
    Random random = new Random(5);
    for (int i = 0; i < 2_000; i++) {
      String number = random.nextInt(1_000) + "." + random.nextInt(1_000_000_000);
      BigDecimal exact = new BigDecimal(number).multiply(BigDecimal.valueOf(60_000_000_000L));
      long found = DurationText.parse(number + "m").orElseThrow().toNanos();
      assertTrue(Math.abs(exact.longValue() - found) <= 1, number + "m is " + found + " ns");
    }
  }
}
