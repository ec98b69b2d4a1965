package io.holdfast.config.core.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.rollout.Evidence;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("unit")
class ReadOnceNamesTest {
  private record SlowSearch(Set<String> found) implements EvidenceSource {
    @Override
    public Set<String> readOnce() {
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
      return found;
    }

    @Override
    public List<Evidence> ofRecentChanges() {
      return List.of();
    }

    @Override
    public List<Evidence> ofRun(
        String run, Function<ConfigSnapshot, Map<String, Optional<String>>> concerned) {
      return List.of();
    }

    @Override
    public Optional<Function<String, Evidence>> ofStored() {
      return Optional.empty();
    }
  }

  @Test
  @Timeout(60)
  void aPostponedSearchIsMadeWithoutAnotherChange() throws InterruptedException {
    ReadOnceNames names = new ReadOnceNames(Dialect.SMALLRYE);
    EvidenceSource later = new SlowSearch(Set.of("size"));
    assertEquals(
        List.of("password"), names.of(ConfigSnapshot.EMPTY, new SlowSearch(Set.of("password"))));

    boolean current = names.of(ConfigSnapshot.EMPTY, later).equals(List.of("size"));
    while (!current) {
      Thread.sleep(20);
      current = names.catchUp(ConfigSnapshot.EMPTY, later);
    }

    assertFalse(names.catchUp(ConfigSnapshot.EMPTY, later));
    assertEquals(List.of("size"), names.of(ConfigSnapshot.EMPTY, later));
  }
}
