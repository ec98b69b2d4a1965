package io.holdfast.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
class ScheduledBackupsTest {
  @ParameterizedTest
  @CsvSource({
    "PT24H, PT20H, PT4H",
    "PT24H, PT30H, PT1M",
    "PT24H, -PT5H, PT24H",
    "PT2S, PT1H, PT2S"
  })
  void aRestartDoesNotBeginTheIntervalAnew(Duration interval, Duration age, Duration first) {
    assertEquals(first, ScheduledBackups.firstDelay(interval, age));
  }
}
