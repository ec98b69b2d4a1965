package io.holdfast.server.mvcc;

import io.holdfast.server.backend.Bucket;
import java.nio.charset.StandardCharsets;

/**
 * Writes what a restore records in the {@link MvccStore#BUCKET} of a store that is not open.
 * Releases that do not know a record ignore it.
 */
public record RestoreMarks(Bucket state) {
  static final byte[] RESTORED = "restoredRevision".getBytes(StandardCharsets.US_ASCII);
  static final byte[] COPIED = "copiedRevision".getBytes(StandardCharsets.US_ASCII);
  static final byte[] AWAITED = "awaitedRevision".getBytes(StandardCharsets.US_ASCII);

  /** Sets {@link MvccStore#restoredRevision}, and forgets a revision that the backup awaited. */
  public void restoredAt(long revision) {
    MvccStore.writeRevision(state, RESTORED, revision);
    state.remove(AWAITED);
  }

  /** Sets {@link MvccStore#copiedRevision}. */
  public void copiedAt(long revision) {
    MvccStore.writeRevision(state, COPIED, revision);
  }

  /** Has the effect of {@link MvccStore#bumpAndCompact} when the store is opened. */
  public void bumpTo(long revision) {
    MvccStore.writeRevision(state, MvccStore.COMPACT_REVISION, revision);
  }

  /** Sets {@link MvccStore#awaitedRevision}. */
  public void awaitBumpTo(long revision) {
    MvccStore.writeRevision(state, AWAITED, revision);
  }
}
