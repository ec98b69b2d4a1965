package io.holdfast.config.core.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class ReportDelayTest {
  @Test
  void aCrowdIsSpreadEvenlyHoweverManyChangesFollow() {
    LongSummaryStatistics seconds =
        Stream.generate(ReportDelay::new)
            .limit(2000)
            .mapToLong(
                delay -> {
                  for (int change = 0; change < 20; change++) {
                    delay.spreadOver(Long.MAX_VALUE);
                  }
                  return TimeUnit.NANOSECONDS.toSeconds(delay.remainingNanos());
                })
            .summaryStatistics();
    assertTrue(
        seconds.getMin() < 5 && seconds.getMax() > 55 && seconds.getMax() <= 60, "" + seconds);
    assertEquals(30, seconds.getAverage(), 5);
  }

  @Test
  void aChangeForAFewIsReportedAtOnce() {
    ReportDelay delay = new ReportDelay();
    delay.spreadOver(60_000);
    delay.spreadOver(0);
    assertEquals(0, delay.remainingNanos());
  }
}
