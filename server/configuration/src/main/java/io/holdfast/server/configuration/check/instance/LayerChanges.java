package io.holdfast.server.configuration.check.instance;

import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.reserved.CompanionKey;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Finds what has happened to the keys of one layer since a revision. Reads no value. */
final class LayerChanges {
  private static final int ENTRY_BYTES = 80;

  private final StoreView store;
  private final KeyRange keys;

  /** Maps a revision to the number of existing keys that were created at or before it. */
  private final NavigableMap<Long, Long> created = new TreeMap<>();

  private final Map<Long, Boolean> deletedSince = new HashMap<>();
  private long lastPut;
  private long lastPutOfDocument;

  LayerChanges(StoreView store, String layer) {
    this.store = store;
    this.keys = KeyRange.prefix(layer);
    store.forEach(keys, false, this::add);
    long sum = 0;
    for (Map.Entry<Long, Long> one : created.entrySet()) {
      sum += one.getValue();
      one.setValue(sum);
    }
    WorkMeter.hold(ENTRY_BYTES * (1L + created.size()));
  }

  private void add(KeyValue pair) {
    created.merge(pair.createRevision(), 1L, Long::sum);
    lastPut = Math.max(lastPut, pair.modRevision());
    // Track the last write of a document, which is a key whose value holds many properties, such as
    // app.yaml. Writing a key's content type counts too, because a content type can make any key a
    // document.
    if (CompanionKey.owner(pair.key()).isPresent()
        || StoredDocument.of(Key.of(pair.key()).toString(), Optional.empty()).isPresent()) {
      lastPutOfDocument = Math.max(lastPutOfDocument, pair.modRevision());
    }
  }

  boolean changedSince(long revision) {
    return lastPut > revision || lostKeysSince(revision);
  }

  /**
   * Whether a property may have been removed since a revision, so that an older key of another
   * layer now sets it.
   */
  boolean mayHaveLostPropertiesSince(long revision) {
    return lastPutOfDocument > revision || lostKeysSince(revision);
  }

  /**
   * Whether keys were deleted since a revision. If that revision is compacted, the answer is
   * unknown and this returns false. That case is normal: configuration that rarely changes is often
   * older than the last compaction.
   */
  private boolean lostKeysSince(long revision) {
    return deletedSince.computeIfAbsent(
        revision,
        first -> {
          WorkMeter.hold(ENTRY_BYTES);
          long remaining =
              Optional.ofNullable(created.floorEntry(revision)).map(Map.Entry::getValue).orElse(0L);
          return store.countAt(keys, revision).orElse(remaining) > remaining;
        });
  }
}
