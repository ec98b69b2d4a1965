package io.holdfast.config.internal.evidence;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.StoredProperty;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is remembered of lookups. */
@Tag("unit")
class ReadsTest {
  @Test
  void everNewNamesAreForgottenAndStoredOnesAreNot() {
    Reads reads = new Reads(false, () -> {});
    reads.started();
    String name = "n".repeat(20_000);
    for (int number = 0; number < 100; number++) {
      reads.lookUp(name + number, ConfigSnapshot.EMPTY);
    }
    StoredProperty stored = new StoredProperty("1", "config/shop/n", 1);
    reads.lookUp(name, ConfigSnapshot.EMPTY.with(1, Map.of(name, Optional.of(stored))));

    assertEquals(
        List.of(true, false, true),
        Stream.of(name + 0, name + 99, name).map(one -> reads.isLookedUp(one, 0)).toList());
  }
}
