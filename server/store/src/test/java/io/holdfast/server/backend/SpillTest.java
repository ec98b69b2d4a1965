package io.holdfast.server.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that are larger than the memory for changed pages. */
@Tag("unit")
class SpillTest {
  private static final BackendOptions OPTIONS =
      new BackendOptions(1 << 20, 0).withDirtyBytesMax(1 << 20);
  private static final int RECORD_BYTES = 200_000;
  private static final int RECORDS = 50;

  @TempDir Path directory;

  @Test
  void changedPagesGoToTheFileBeforeTheCommit() {
    try (Backend backend = open()) {
      append(backend, 2);
      assertTrue(
          backend.sizeBytes() > (RECORDS - 10L) * RECORD_BYTES, backend.sizeBytes() + " bytes");
      backend.commit(1, 1);
    }
    try (Backend backend = open()) {
      assertEquals(Map.of(2L, RECORDS), records(backend));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aHalfWrittenTransactionIsNeverWhatTheFileOpensAt(int syncs) {
    try (Backend backend = open()) {
      append(backend, 2);
      backend.commit(1, 1);
      append(backend, 3);
      for (int i = 0; i < syncs; i++) {
        backend.sync();
        assertEquals(1, backend.syncedAppliedIndex());
        append(backend, 4 + i);
      }
    }
    try (Backend backend = open()) {
      assertEquals(1, backend.appliedIndex());
      assertEquals(Map.of(2L, RECORDS), records(backend));
    }
  }

  @Test
  void largeRecordsAmongSmallOnesCountInFull() {
    try (Backend backend = open()) {
      for (int sub = 0; sub < 20_000; sub++) {
        backend.revisions().append(2, sub, new byte[10]);
      }
      backend.commit(1, 1);
      long before = backend.sizeBytes();
      for (int sub = 0; sub < 10; sub++) {
        backend.revisions().append(3, sub, new byte[1 << 20]);
      }
      assertTrue(backend.sizeBytes() - before > 8 << 20, backend.sizeBytes() + " bytes");
    }
  }

  private Backend open() {
    return Backend.open(directory.resolve("store"), OPTIONS);
  }

  private static void append(Backend backend, long revision) {
    for (int sub = 0; sub < RECORDS; sub++) {
      backend.revisions().append(revision, sub, new byte[RECORD_BYTES]);
    }
  }

  /** How many each revision has; loading checks them against the commit's tally. */
  private static Map<Long, Integer> records(Backend backend) {
    Map<Long, Integer> counts = new TreeMap<>();
    backend.loadRevisions((main, sub, record) -> counts.merge(main, 1, Integer::sum) > 0);
    return counts;
  }
}
