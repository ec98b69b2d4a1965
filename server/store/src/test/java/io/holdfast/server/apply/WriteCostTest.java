package io.holdfast.server.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.Meters;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.raft.log.Entry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is refused before it is logged, and what applying does with it when it is logged anyway. */
@Tag("unit")
@Tag("slow")
class WriteCostTest {
  private static final int VALUE_BYTES = 1 << 20;

  @TempDir Path directory;
  private StateFixture state;

  @BeforeEach
  void open() {
    state = new StateFixture(directory);
  }

  @AfterEach
  void close() {
    state.close();
  }

  @Test
  void copiesAreLimited() {
    putLarge(33);
    assertTrue(estimate(txn(List.of(), copies(32))) >= 32L * VALUE_BYTES);
    assertTooCostly(txn(List.of(), copies(33)));
  }

  @Test
  void comparisonsAreLimitedTogether() {
    putLarge(20);
    Compare all = Compare.value(KeyRange.all(), Compare.Relation.NOT_EQUAL, new byte[1]);
    assertTrue(estimate(txn(Collections.nCopies(12, all), List.of())) > 0);
    assertTooCostly(txn(Collections.nCopies(13, all), List.of()));
  }

  @Test
  void costIsTheKeysExaminedNotTheLimit() {
    putSmall(10_000);
    Operation nothing =
        new Operation.Range(
            RangeQuery.builder(KeyRange.all()).limit(1).minModRevision(Long.MAX_VALUE).build(),
            false);
    assertTrue(estimate(txn(List.of(), Collections.nCopies(1_000, nothing))) > 10_000_000);
    assertTooCostly(txn(List.of(), Collections.nCopies(1_002, nothing)));
    assertTooCostly(
        txn(List.of(), Collections.nCopies(1_002, new Command.DeleteRange(KeyRange.all(), false))));
  }

  @Test
  void theResponseIsReservedBeforeTheWriteIsProposed() {
    putLarge(3);
    AtomicLong reserved = new AtomicLong();
    WriteCost.estimate(
        new Command.DeleteRange(KeyRange.all(), true), state.applier.store(), reserved::addAndGet);
    assertEquals(3, reserved.get() / VALUE_BYTES);
  }

  @Test
  void copiesBeyondTheLimitInAnOldLogAreAppliedWithoutHoldingTheirEvents() {
    putLarge(40);
    List<CommittedRevision> told = new ArrayList<>();
    state.applier.addListener(told::addAll);
    state.run(txn(List.of(), copies(40)));
    assertEquals(List.of(CommittedRevision.large(state.revision())), told);
    KeyValue last = state.get("large/39").orElseThrow();
    assertEquals(2, last.version());
    assertEquals(VALUE_BYTES, last.value().length);
  }

  @Test
  void onlyQuickEntriesAreAppliedOnABorrowedThreadAndLongOnesReportProgress() {
    putSmall(5_000);
    List<Entry> entries = new ArrayList<>();
    for (Command command :
        List.of(
            Command.Put.of(Key.of("a"), new byte[1]),
            new Command.DeleteRange(KeyRange.all(), false),
            Command.Put.of(Key.of("b"), new byte[1]))) {
      long index = state.applier.appliedIndex() + 1 + entries.size();
      entries.add(StateFixture.entry(index, state.format.encode(index, command)));
    }
    assertEquals(1, state.applier.applyQuick(entries));
    assertEquals(5_001, state.applier.store().keyCount());
    AtomicLong steps = new AtomicLong();
    state.applier.onProgress(steps::incrementAndGet);
    state.applier.apply(entries.subList(1, 3));
    assertEquals(1, state.applier.store().keyCount());
    assertTrue(steps.get() >= 5_000, steps + " steps");
  }

  private void putLarge(int count) {
    for (int i = 0; i < count; i++) {
      state.run(Command.Put.of(Key.of("large/" + i), new byte[VALUE_BYTES]));
    }
  }

  private void putSmall(int count) {
    state.run(
        txn(
            List.of(),
            IntStream.range(0, count)
                .<Operation>mapToObj(i -> Command.Put.of(Key.of("small/" + i), new byte[0]))
                .toList()));
  }

  private static List<Operation> copies(int count) {
    return IntStream.range(0, count)
        .<Operation>mapToObj(
            i -> new Command.Put(Key.of("large/" + i), new byte[0], 0, false, true, true))
        .toList();
  }

  private static Command.Txn txn(List<Compare> compares, List<Operation> operations) {
    return new Command.Txn(compares, operations, List.of());
  }

  private long estimate(Command.Txn txn) {
    assertTrue(WriteCost.dependsOnStore(txn));
    return WriteCost.estimate(txn, state.applier.store(), Meters.UNLIMITED);
  }

  private void assertTooCostly(Command.Txn txn) {
    assertEquals(
        EtcdError.WRITE_TOO_COSTLY,
        assertThrows(StoreException.class, () -> estimate(txn)).error());
  }
}
