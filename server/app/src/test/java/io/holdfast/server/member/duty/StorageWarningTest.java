package io.holdfast.server.member.duty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.member.duty.StorageWarning.Usage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class StorageWarningTest {
  @Test
  void aStoreThatFillsIn35DaysWarnsHourlyFromItsDay27() {
    long minutes = Duration.ofDays(35).toMinutes();
    AtomicLong minute = new AtomicLong();
    List<Duration> warnings = new ArrayList<>();
    StorageWarning duty =
        new StorageWarning(
            () -> new Usage(minute.get(), minutes, 1, 100),
            text -> warnings.add(Duration.ofMinutes(minute.get())));
    while (minute.incrementAndGet() < minutes) {
      duty.run(Duration.ofMinutes(minute.get()).toNanos());
    }
    assertEquals(26, warnings.get(0).toDays());
    assertEquals(Duration.ofHours(1), warnings.get(1).minus(warnings.get(0)));
  }

  @Test
  void aStoreWithoutAQuotaDoesNotWarnOfItsSize() {
    assertEquals(Optional.empty(), new Usage(1L << 40, -1, 1, 100).warning());
  }
}
