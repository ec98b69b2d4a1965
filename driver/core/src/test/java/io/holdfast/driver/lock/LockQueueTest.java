package io.holdfast.driver.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.OperationResult;
import io.holdfast.driver.RangeResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who is in the way, seen from what the store answers. */
@Tag("unit")
class LockQueueTest {
  private static final long REVISION = 100;

  private static KeyValue key(String name, long created, long lease) {
    return new KeyValue(Bytes.utf8(name), Bytes.EMPTY, created, created, 1, lease);
  }

  private static RangeResult found(boolean more, KeyValue... keys) {
    return new RangeResult(REVISION, List.of(keys), more, keys.length);
  }

  private static LockQueue.Sight sight(LockQueue line, OperationResult... answers) {
    return line.sight(REVISION, List.of(answers));
  }

  @Test
  void theNewestKeyOfEitherSideIsInTheWayOfAWriter() {
    LockQueue.Sight seen =
        sight(
            LockQueue.writeLock("x"),
            found(true, key("x/write/a", 7, 1), key("x/write/b", 5, 1)),
            found(false, key("x/read/c", 9, 1)));
    assertEquals(Optional.of(KeyRange.single("x/read/c")), seen.obstacle());
    assertEquals(0, seen.searchedTo());
  }

  @Test
  void whatIsNotInTheLineIsPassedOver() {
    KeyValue below = key("x/other/a", 9, 1);
    KeyValue data = key("x/data", 8, 0);
    LockQueue lock = LockQueue.lock("x");
    assertEquals(
        Optional.of(KeyRange.single("x/b")),
        sight(lock, found(true, below, data, key("x/b", 7, 1))).obstacle());
    assertEquals(
        new LockQueue.Sight(REVISION, Optional.empty(), 0), sight(lock, found(false, below, data)));
    assertEquals(
        new LockQueue.Sight(REVISION, Optional.empty(), 8), sight(lock, found(true, below, data)));
  }

  @Test
  void dataUnderADefaultTtlIsNotInTheLine() {
    long lease = 0x7FFF_FFFE_0000_0001L;
    LockQueue lock = LockQueue.lock("x");
    assertEquals(Optional.empty(), sight(lock, found(false, key("x/data", 8, lease))).obstacle());
    // Without default TTLs, a client may choose such an id for a lease of its own.
    assertEquals(
        Optional.of(KeyRange.single("x/7ffffffe00000001")),
        sight(lock, found(false, key("x/7ffffffe00000001", 8, lease))).obstacle());
  }

  @Test
  void theFirstInLineWaitsForASeat() {
    LockQueue semaphore = LockQueue.semaphore("x", 2);
    RangeResult nobody = found(false);
    RangeResult one = new RangeResult(REVISION, List.of(), false, 1);
    RangeResult two = new RangeResult(REVISION, List.of(), false, 2);
    assertEquals(Optional.empty(), sight(semaphore, nobody, one).obstacle());
    assertEquals(
        Optional.of(KeyRange.prefix("x/semaphore/2/holding/")),
        sight(semaphore, nobody, two).obstacle());
  }

  @Test
  void everyOtherNumberOfPermitsIsRuledOut() {
    List<KeyRange> mustBeEmpty = new ArrayList<>();
    for (Compare condition : LockQueue.semaphore("x", 3).conditions()) {
      mustBeEmpty.add(condition.range());
    }
    for (int permits : new int[] {1, 2, 4, 9, 10, 29, 30, 31, 300, Integer.MAX_VALUE}) {
      for (Bytes other : keys(permits)) {
        assertTrue(mustBeEmpty.stream().anyMatch(range -> range.contains(other)), "" + other);
      }
    }
    Stream.concat(keys(3).stream(), Stream.of(Bytes.utf8("x/a"), Bytes.utf8("x/semaphores/1")))
        .forEach(own -> assertFalse(mustBeEmpty.stream().anyMatch(range -> range.contains(own))));
  }

  private static List<Bytes> keys(int permits) {
    LockQueue line = LockQueue.semaphore("x", permits);
    return List.of(line.key(1), line.key(Long.MAX_VALUE), line.seats().orElseThrow().key(1));
  }
}
