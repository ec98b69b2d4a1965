package io.holdfast.server.mvcc;

import io.holdfast.server.backend.RevisionMap;
import io.holdfast.server.mvcc.index.KeyTree;
import io.holdfast.server.mvcc.index.KeyVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Finds the values that are still stored unencrypted because they were written before encryption
 * was enabled for their keys.
 */
public final class UnencryptedValues {
  private static final int EXAMPLES_MAX = 3;

  private final List<Key> examples = new ArrayList<>();
  private long currentCount;
  private long lastReplacedRevision;

  private UnencryptedValues() {}

  static UnencryptedValues find(
      KeyTree tree, RevisionMap revisions, ValueSeal seal, BooleanSupplier abandoned) {
    UnencryptedValues found = new UnencryptedValues();
    if (seal.covers(KeyRange.all())) {
      RecordCodec codec = new RecordCodec();
      revisions.scan(
          0,
          0,
          (main, sub, record) -> {
            if (codec.read(main, record).hasPlaintext()
                && seal.covers(KeyRange.single(codec.key()))) {
              KeyVersion latest = tree.find(codec.key());
              if (latest != null) {
                found.add(latest, main, sub);
              }
            }
            return !abandoned.getAsBoolean();
          });
    }
    return found;
  }

  private void add(KeyVersion latest, long main, int sub) {
    if (latest.modRevision == main && latest.sub == sub) {
      if (currentCount++ < EXAMPLES_MAX) {
        examples.add(Key.of(latest.key));
      }
    } else if (latest.modRevision >= main) {
      int next = latest.olderPositionAt(main) + 1;
      long replaced = next < latest.olderCount ? latest.olderMain(next) : latest.modRevision;
      lastReplacedRevision = Math.max(lastReplacedRevision, replaced);
    }
  }

  /**
   * Returns how many unencrypted values are the current value of their key. No compaction removes
   * those.
   */
  public long currentCount() {
    return currentCount;
  }

  /** The first few of the keys that {@link #currentCount} counts. */
  public List<Key> examples() {
    return List.copyOf(examples);
  }

  /**
   * Returns the revision to compact to in order to remove all replaced unencrypted values; 0 if
   * there are none.
   */
  public long lastReplacedRevision() {
    return lastReplacedRevision;
  }
}
