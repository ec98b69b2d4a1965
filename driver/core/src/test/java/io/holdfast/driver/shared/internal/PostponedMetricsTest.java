package io.holdfast.driver.shared.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("unit")
@Isolated
class PostponedMetricsTest {
  private final AtomicInteger recorded = new AtomicInteger();

  @Test
  void measurementsWaitForTheLastApplicationThatStarts() {
    Runnable first = PostponedMetrics.begin();
    Runnable second = PostponedMetrics.begin();
    PostponedMetrics.record(recorded::incrementAndGet);
    first.run();
    first.run();
    int afterFirst = recorded.get();
    second.run();
    assertEquals(0, afterFirst);
    assertEquals(1, recorded.get());
    PostponedMetrics.record(recorded::incrementAndGet);
    assertEquals(2, recorded.get());
  }

  @Test
  void measurementsAboveTheLimitAreRecordedAtOnce() {
    Runnable started = PostponedMetrics.begin();
    for (int i = 0; i < 1_005; i++) {
      PostponedMetrics.record(recorded::incrementAndGet);
    }
    int whileStarting = recorded.get();
    started.run();
    assertEquals(5, whileStarting);
    assertEquals(1_005, recorded.get());
  }

  @Test
  void aFailureOfTheMetricsLibraryDoesNotStopTheStart() {
    Runnable started = PostponedMetrics.begin();
    PostponedMetrics.record(
        () -> {
          throw new IllegalArgumentException("a meter of another type has this name");
        });
    started.run();
    assertFalse(PostponedMetrics.isActive());
  }
}
