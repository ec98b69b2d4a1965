package io.holdfast.driver.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.WatchEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Orders of arrival that a real server rarely produces. */
@Tag("unit")
class RangeMergerTest {
  private static final KeyRange B = KeyRange.prefix("b");
  private static final KeyRange C = KeyRange.prefix("c");
  private static final int DELETED = 0;

  private final RangeMerger merger =
      new RangeMerger(List.of(KeyRange.prefix("a"), B, C), List.of(key("b1", 1, 1)));

  @BeforeEach
  void start() {
    merger.restart(1);
  }

  private static KeyValue key(String name, long revision, long version) {
    return new KeyValue(Bytes.utf8(name), Bytes.EMPTY, 1, revision, version, 0);
  }

  private static Page page(long count, KeyValue... newest) {
    return new Page(new RangeResult(99, List.of(newest), false, count), 1);
  }

  private void arrives(String name, long revision, long version) {
    WatchEvent.Type type = version == DELETED ? WatchEvent.Type.DELETE : WatchEvent.Type.PUT;
    Changes changes = new Changes();
    changes.add(new WatchEvent(type, key(name, revision, version), Optional.empty()), 0);
    merger.add(name.charAt(0) - 'a', changes, false);
  }

  private void assertTaken(String... keys) {
    assertEquals(
        List.of(keys),
        merger.take().stream()
            .flatMap(changes -> changes.events().stream())
            .map(event -> event.keyValue().key().asUtf8())
            .toList());
  }

  @Test
  void waitsForADeletionThatAProbeHasFound() {
    arrives("a1", 2, 1);
    merger.probed(2, Map.of(B, page(0), C, page(0)));
    assertTaken();
    arrives("b1", 2, DELETED);
    assertTaken("a1", "b1");
    assertEquals(0, merger.heldBytes());
  }

  @Test
  void waitsForAnUpdateThatAProbeHasFound() {
    arrives("a1", 3, 1);
    merger.probed(3, Map.of(B, page(1, key("b1", 2, 2)), C, page(0)));
    assertTaken();
    arrives("b1", 2, 2);
    assertTaken("b1", "a1");
  }

  /** The key c1 exists at revision 2, but neither before nor at the probed revision. */
  @Test
  void aProbeReleasesNoEarlierRevision() {
    arrives("a1", 2, 1);
    arrives("b1", 2, 2);
    arrives("a1", 4, 2);
    merger.probed(4, Map.of(B, page(0), C, page(0)));
    assertTaken();
    arrives("b1", 4, DELETED);
    assertTaken("a1", "b1", "a1", "b1");
    arrives("c1", 2, 1);
    assertTaken();
  }

  @Test
  void eventsOfABrokenStreamAreNotCountedTwice() {
    arrives("b2", 2, 1);
    merger.restart(1);
    arrives("b2", 2, 1);
    arrives("a1", 3, 1);
    merger.probed(3, Map.of(B, page(2), C, page(0)));
    assertTaken("b2", "a1");
  }

  @Test
  void progressThatIsTooEarlyLosesNoLaterEvent() {
    arrives("a1", 2, 1);
    merger.allProgressed(9);
    assertTaken("a1");
    arrives("c1", 5, 1);
    merger.allProgressed(9);
    assertTaken("c1");
  }

  @ParameterizedTest
  @CsvSource({
    "3.3.40, UNRELIABLE", "3.4.30, UNRELIABLE", "3.4.31, ON_REQUEST", "3.5.12, UNRELIABLE",
    "3.5.13, ON_REQUEST", "3.6.0, ON_REQUEST", "3.6.0-alpha.0, UNRELIABLE", "'', UNRELIABLE"
  })
  void progressIsRequestedOnlyFromFixedVersions(String version, StreamProgress expected) {
    assertEquals(expected, StreamProgress.ofVersion(version));
  }
}
