package io.holdfast.server.mvcc;

import io.holdfast.server.mvcc.index.KeyTree;
import io.holdfast.server.mvcc.index.KeyVersion;

/** Finds the next change of a range in the key index, without reading the history of other keys. */
final class NextChange implements KeyTree.Visitor {
  private static final int KEYS_MAX = 512;

  private final long fromRevision;
  private long found;
  private int keys;

  NextChange(long fromRevision, long revisionMax) {
    this.fromRevision = fromRevision;
    this.found = revisionMax;
  }

  /**
   * Returns the earliest revision, from {@code fromRevision} on, at which the range may have
   * changed.
   */
  long revision() {
    return found;
  }

  @Override
  public boolean visit(KeyVersion latest) {
    if (++keys > KEYS_MAX) {
      found = fromRevision;
    } else if (latest.modRevision >= fromRevision) {
      int position = latest.olderPositionAt(fromRevision - 1) + 1;
      long next = position < latest.olderCount ? latest.olderMain(position) : latest.modRevision;
      found = Math.min(found, next);
    }
    return found > fromRevision;
  }

  /**
   * Returns whether a leaf of the key index can be skipped, because none of its keys has changed at
   * or after {@code fromRevision}. The search examines at most {@link #KEYS_MAX} keys, and a
   * skipped leaf counts as one.
   *
   * @param newestRevision the revision of the latest change in the leaf
   */
  @Override
  public boolean skipsLeaf(long newestRevision) {
    return newestRevision < fromRevision && ++keys <= KEYS_MAX;
  }
}
