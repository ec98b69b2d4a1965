package io.holdfast.server.member.replica;

import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** A read-only view of the store at one revision. */
public interface StoreView {
  long revision();

  /**
   * Returns the revision at which the store was last restored from a backup, or less than 1 if it
   * never was.
   */
  default long restoredRevision() {
    return 0;
  }

  /**
   * Returns the store's compaction revision, or a later one if that is unknown. Deletions up to
   * this revision may no longer be visible.
   */
  default long compactRevision() {
    return revision();
  }

  /** Passes the keys of a range to the visitor, in order. */
  void forEach(KeyRange range, boolean withValues, Consumer<KeyValue> visitor);

  /** Returns how many keys a range had at an earlier revision; empty if that is no longer known. */
  default OptionalLong countAt(KeyRange range, long past) {
    return OptionalLong.empty();
  }

  /**
   * Visits each key of a range that was put after a revision and still exists. It may visit other
   * keys too.
   */
  default void forEachChanged(KeyRange range, long afterRevision, Consumer<byte[]> visitor) {
    forEach(range, false, pair -> visitor.accept(pair.key()));
  }
}
