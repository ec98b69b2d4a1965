package io.holdfast.server.apply;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccStore;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The key ranges that a member has read before proposing a command. The command is applied only if
 * no key in them was put or deleted since. Unlike a transaction's comparison, a precondition
 * notices deletions, needs no permission, and works with any command.
 */
public record Precondition(List<Read> reads) {
  public static final Precondition NONE = new Precondition(List.of());

  private static final long READ_BYTES = 40;

  /** A range as it was at a revision. */
  public record Read(KeyRange range, long revision) {}

  public static Precondition unchanged(Collection<KeyRange> ranges, long revision) {
    return new Precondition(ranges.stream().map(range -> new Read(range, revision)).toList());
  }

  public boolean isEmpty() {
    return reads.isEmpty();
  }

  /** Returns an upper bound of the bytes that this precondition adds to a log entry. */
  public long sizeBytes() {
    return reads.stream().mapToLong(read -> READ_BYTES + read.range.keyBytes()).sum();
  }

  public Precondition and(Precondition other) {
    return new Precondition(Stream.concat(reads.stream(), other.reads.stream()).toList());
  }

  /**
   * Returns whether no key in the ranges has changed. A range that was read before the compaction
   * revision counts as changed. Members remove compacted deletions from their indexes at different
   * times, so they could otherwise reach different results.
   */
  public boolean holdsIn(MvccStore store) {
    for (Read read : reads) {
      boolean[] changed = {false};
      store.keysChangedAfter(read.range, read.revision, key -> changed[0] = true);
      if (changed[0] || read.revision < store.compactRevision()) {
        return false;
      }
    }
    return true;
  }

  /** Throws PRECONDITION_FAILED unless this precondition holds. */
  void check(MvccStore store) {
    if (!holdsIn(store)) {
      throw EtcdError.PRECONDITION_FAILED.asException();
    }
  }
}
