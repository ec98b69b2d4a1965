package io.holdfast.server.mvcc;

import io.holdfast.server.mvcc.index.KeyTree;
import io.holdfast.server.mvcc.index.KeyVersion;
import io.holdfast.server.mvcc.index.LazyLeaf;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An estimate of the heap size of the key index. Only the writing thread changes it; any thread may
 * read it.
 */
final class IndexSize {
  /**
   * The heap overhead per key: its index entry, the header of its byte array, its slot in a leaf of
   * the tree, and room for its tombstone.
   */
  private static final int KEY_OVERHEAD_BYTES = 112;

  /** The bytes per version in a key's history, which grows by doubling. */
  private static final int VERSION_BYTES = 24;

  private final AtomicLong keyBytes = new AtomicLong();

  /** Computes the initial estimate from the keys that are already in the index. */
  IndexSize(KeyTree tree) {
    tree.walk(
        KeyValue.NO_VALUE,
        null,
        new KeyTree.Visitor() {
          @Override
          public boolean visit(KeyVersion version) {
            added(version.key);
            return true;
          }

          @Override
          public KeyTree.Passing pass(LazyLeaf leaf) {
            keyBytes.addAndGet((long) leaf.keys() * KEY_OVERHEAD_BYTES + leaf.keyBytes());
            return KeyTree.Passing.SKIP;
          }
        });
  }

  void added(byte[] key) {
    keyBytes.addAndGet((long) KEY_OVERHEAD_BYTES + key.length);
  }

  void removed(byte[] key) {
    keyBytes.updateAndGet(bytes -> Math.max(0, bytes - KEY_OVERHEAD_BYTES - key.length));
  }

  long bytes(long versions) {
    return keyBytes.get() + versions * VERSION_BYTES;
  }
}
