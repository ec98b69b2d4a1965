package io.holdfast.server.member.replica;

import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The store at one revision. */
public interface StoreView {
  long revision();

  /** The revision at which the store was last restored; below 1 if there is none. */
  default long restoredRevision() {
    return 0;
  }

  /** The revision up to which deletions may have left no trace. */
  default long compactRevision() {
    return revision();
  }

  /** Shows the keys of a range in order, one at a time. */
  void forEach(KeyRange range, boolean withValues, Consumer<KeyValue> visitor);

  /** How many keys a range had at an earlier revision; empty if that is no longer known. */
  default OptionalLong countAt(KeyRange range, long past) {
    return OptionalLong.empty();
  }

  /**
   * Shows each key of a range that was put after a revision and exists now. It may show others too.
   */
  default void forEachChanged(KeyRange range, long afterRevision, Consumer<byte[]> visitor) {
    forEach(range, false, pair -> visitor.accept(pair.key()));
  }
}
