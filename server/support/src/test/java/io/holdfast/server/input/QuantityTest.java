package io.holdfast.server.input;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
class QuantityTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "4096, 4096",
    "64k, 65536",
    "64KB, 65536",
    "500m, 524288000",
    "2GiB, 2147483648",
    "1t, 1099511627776"
  })
  void readsSizes(String text, long bytes) {
    assertEquals(bytes, Quantity.bytes(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "m", "-1", "1.5g", "1x", "9000000000g", "99999999999999999999"})
  void refusesWhatIsNoSize(String text) {
    assertThrows(IllegalArgumentException.class, () -> Quantity.bytes(text));
  }

  @Test
  void readsTimes() {
    assertEquals(Duration.ofSeconds(90), Quantity.time("90s"));
    assertEquals(Duration.ofMinutes(90), Quantity.time("1h30M"));
    assertEquals(Duration.ofDays(7), Quantity.time("7d"));
    assertEquals(Duration.ofMillis(500), Quantity.time("500ms"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "d", "yesterday", "-1h", "10"})
  void refusesWhatIsNoTime(String text) {
    assertThrows(IllegalArgumentException.class, () -> Quantity.time(text));
  }

  @ParameterizedTest
  @CsvSource({
    "1h, 2026-03-01T11:00:00Z",
    "2026-02-01T12:00:00+01:00, 2026-02-01T11:00:00Z",
    "2026-02-01t12:00z, 2026-02-01T12:00:00Z",
    "99999999999999d, 1970-01-01T00:00:00Z",
    "0001-01-01T00:00:00Z, 1970-01-01T00:00:00Z"
  })
  void readsMoments(String text, Instant moment) {
    assertEquals(moment, Quantity.moment(text, Instant.parse("2026-03-01T12:00:00Z")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "yesterday", "2026-02-30T00:00:00Z", "2026-02-01T12:00:00"})
  void refusesWhatIsNoMoment(String text) {
    assertThrows(IllegalArgumentException.class, () -> Quantity.moment(text, Instant.EPOCH));
  }
}
