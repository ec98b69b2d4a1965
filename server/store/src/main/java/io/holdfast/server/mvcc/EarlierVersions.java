package io.holdfast.server.mvcc;

import io.holdfast.server.mvcc.index.KeyTree;
import io.holdfast.server.mvcc.index.KeyVersion;
import io.holdfast.server.mvcc.index.LazyLeaf;
import java.util.function.Predicate;

/**
 * Finds the lowest revision at which a compaction removes the replaced and deleted versions of some
 * keys. To save reads, a version is loaded only if it could raise the revision found so far. Not
 * thread-safe, but not tied to a particular thread.
 */
public final class EarlierVersions {
  @FunctionalInterface
  private interface Selection {
    boolean includes(byte[] key, long replacedAt);
  }

  private final MvccStore store;
  private final long upTo;
  private long revision;

  /**
   * Creates a search among the key versions that were replaced or deleted up to revision {@code
   * upTo}.
   */
  public EarlierVersions(MvccStore store, long upTo) {
    this.store = store;
    this.upTo = upTo;
  }

  /**
   * Returns the lowest revision at which a compaction removes all old key versions that were
   * selected with {@code include}. Returns 0 if there are none, or they are compacted already.
   */
  public long compactionRevision() {
    return revision > store.compactRevision() ? revision : 0;
  }

  /** Includes all earlier versions in a range. */
  public void include(KeyRange range) {
    walk(range, (key, replacedAt) -> true);
  }

  /** Includes the earlier versions in a range that match. */
  public void include(KeyRange range, Predicate<KeyValue> wanted) {
    walk(
        range,
        (key, replacedAt) -> {
          KeyValue version = store.versionAtOrNull(key, replacedAt - 1);
          return version == null || wanted.test(version);
        });
  }

  private void walk(KeyRange range, Selection selection) {
    store.walkIndex(
        range,
        new KeyTree.Visitor() {
          @Override
          public boolean visit(KeyVersion latest) {
            examine(latest, selection);
            return true;
          }

          @Override
          public KeyTree.Passing pass(LazyLeaf leaf) {
            return leaf.mayHavePast() ? KeyTree.Passing.OPEN : KeyTree.Passing.SKIP;
          }
        });
  }

  private void examine(KeyVersion latest, Selection selection) {
    long known = Math.max(revision, store.compactRevision());
    long replacedAt = latest.modRevision;
    for (int older = latest.olderCount - 1; older >= 0 && replacedAt > known; older--) {
      if (replacedAt <= upTo
          && !latest.isOlderTombstone(older)
          && selection.includes(latest.key, replacedAt)) {
        revision = replacedAt;
        return;
      }
      replacedAt = latest.olderMain(older);
    }
  }
}
