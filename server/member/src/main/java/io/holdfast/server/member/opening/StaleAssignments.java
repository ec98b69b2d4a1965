package io.holdfast.server.member.opening;

import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.WriteTxn;
import java.util.List;

/**
 * The keys that give instances the values of running rollouts, in a store that has lost its latest
 * writes. Those rollouts may have been aborted since. Instances read the keys directly, so they are
 * deleted before the store is served; a resumed rollout selects its instances again.
 */
final class StaleAssignments {
  static final KeyRange KEYS = KeyRange.prefix(Assignment.PREFIX);

  private StaleAssignments() {}

  /** Deletes them from a store that nobody uses yet, in one revision if there are any. */
  static void delete(MvccStore store) {
    List<KeyValue> found =
        store.inspect(RangeQuery.builder(KEYS).keysOnly(true).build(), bytes -> {}).keyValues();
    WriteTxn txn = store.beginWrite();
    found.stream()
        .map(pair -> Key.of(pair.key()))
        .filter(key -> Assignment.isKey(key.toString()))
        .forEach(key -> txn.deleteRange(KeyRange.single(key)));
    txn.end();
  }
}
