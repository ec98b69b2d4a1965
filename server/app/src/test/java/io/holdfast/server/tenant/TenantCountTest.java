package io.holdfast.server.tenant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccOptions;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.ResultMeter;
import io.holdfast.server.mvcc.WriteTxn;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
class TenantCountTest {
  private static final KeyRange KEYS = KeyRange.prefix("shop/");

  @TempDir Path directory;
  private final TenantUsage usage = new TenantUsage();
  private Backend backend;
  private MvccStore store;

  @BeforeEach
  void open() {
    backend = Backend.open(directory.resolve("store"), BackendOptions.defaults());
    store = MvccStore.open(backend, MvccOptions.defaults());
    WriteTxn txn = store.beginWrite();
    for (int number = 0; number < 2_500; number++) {
      txn.put(Key.of("shop/" + (10_000 + number)), new byte[5], 0);
    }
    txn.put(Key.of("shop0"), new byte[5], 0);
    txn.end();
  }

  @AfterEach
  void close() {
    backend.close();
  }

  private void putAndCompact(int number) {
    WriteTxn txn = store.beginWrite();
    txn.put(Key.of("shop/new/" + number), new byte[1], 0);
    store.compact(txn.end());
  }

  @Test
  void beginsAnewWhenItsRevisionIsCompacted() {
    AtomicInteger reads = new AtomicInteger();
    BiConsumer<RangeQuery, ResultMeter> compactedOnce =
        (query, meter) -> {
          if (reads.incrementAndGet() == 1) {
            putAndCompact(0);
          }
          store.inspect(query, meter);
        };
    TenantCount count = TenantCount.of(KEYS, store::currentRevision, compactedOnce);
    assertEquals(new TenantCount(store.currentRevision(), 2_501, 0, 2_500 * 15 + 11), count);
    assertEquals(2, reads.get());
  }

  @Test
  void givesUpWhenItIsAlwaysCompacted() {
    AtomicInteger reads = new AtomicInteger();
    BiConsumer<RangeQuery, ResultMeter> alwaysCompacted =
        (query, meter) -> {
          putAndCompact(reads.incrementAndGet());
          store.inspect(query, meter);
        };
    StoreException refusal =
        assertThrows(
            StoreException.class,
            () -> TenantCount.of(KEYS, store::currentRevision, alwaysCompacted));
    assertEquals(EtcdError.COMPACTED, refusal.error());
  }

  @Test
  void doesNotTryAgainAfterAnotherFailure() {
    AtomicInteger reads = new AtomicInteger();
    BiConsumer<RangeQuery, ResultMeter> failing =
        (query, meter) -> {
          reads.incrementAndGet();
          throw new StoreException(EtcdError.CORRUPT_CLUSTER);
        };
    assertThrows(StoreException.class, () -> TenantCount.of(KEYS, store::currentRevision, failing));
    assertEquals(1, reads.get());
  }

  @Test
  void aNewCountMakesAnOlderOneVoid() {
    int older = usage.beginCount();
    usage.changed(5, new TenantGrowth(1, 0, 10));
    int newer = usage.beginCount();
    usage.changed(7, new TenantGrowth(1, 0, 10));
    usage.counted(older, new TenantCount(6, 100, 0, 1_000));
    assertEquals(0, usage.keys(), "not counted yet");
    usage.changed(8, new TenantGrowth(1, 0, 10));
    usage.counted(newer, new TenantCount(7, 2, 0, 20));
    usage.changed(9, new TenantGrowth(-1, 0, -10));
    assertEquals(2, usage.keys());
    assertEquals(20, usage.bytes());
  }

  @Test
  void whatCouldNotBeCountedIsUnknown() {
    int older = usage.beginCount();
    int newer = usage.beginCount();
    assertFalse(usage.giveUp(older));
    assertTrue(usage.giveUp(newer));
    usage.changed(5, new TenantGrowth(1, 0, 10));
    assertEquals(0, usage.keys());
    usage.counted(usage.beginCount(), new TenantCount(6, 3, 0, 30));
    assertEquals(3, usage.keys());
  }
}
