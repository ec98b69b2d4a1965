package io.holdfast.driver.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchEvent;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole revisions, and digests that stay with their events. */
@Tag("unit")
class EventAssemblerTest {
  private final EventAssembler assembler = new EventAssembler();

  /** Events of these revisions, whose digests are the revisions with the sign turned. */
  private static Changes changes(long... revisions) {
    Changes changes = new Changes();
    for (long revision : revisions) {
      KeyValue keyValue = new KeyValue(Bytes.utf8("key"), Bytes.EMPTY, 1, revision, 1, 0);
      changes.add(new WatchEvent(WatchEvent.Type.PUT, keyValue, Optional.empty()), -revision);
    }
    return changes;
  }

  private List<Long> add(boolean moreFragments, long... revisions) {
    Optional<Changes> whole = assembler.add(changes(revisions), moreFragments);
    return whole.stream()
        .flatMap(
            changes ->
                IntStream.range(0, changes.size())
                    .mapToObj(
                        index -> {
                          assertEquals(-changes.revision(index), changes.digest(index));
                          return changes.revision(index);
                        }))
        .toList();
  }

  @Test
  void holdsBackWhatMayHaveARest() {
    assertEquals(List.of(2L, 3L, 3L), add(true, 2, 3, 3, 4));
    assertEquals(List.of(), add(true, 4, 4));
    assertEquals(List.of(), add(true));
    assertEquals(List.of(4L, 4L, 4L, 4L), add(true, 4, 5));
    assertEquals(List.of(5L, 6L), add(false, 6));
    assertEquals(List.of(7L), add(false, 7));
  }

  @Test
  void forgetsWhatComesAgain() {
    assertEquals(List.of(2L), add(true, 2, 3));
    assembler.reset();
    assertEquals(List.of(3L, 3L), add(false, 3, 3));
  }
}
