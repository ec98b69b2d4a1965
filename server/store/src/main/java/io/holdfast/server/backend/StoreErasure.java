package io.holdfast.server.backend;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.h2.mvstore.SFChunk;

/**
 * Erases removed records from the store file, in place and in short steps.
 *
 * <p>A removed record stays in the chunk of the file that it was written to, and later in free
 * space. So the live pages of all existing chunks are moved to new chunks. Once the old chunks are
 * free, all free space is overwritten with zeros. Both are ordinary writes, so the last synced
 * version survives a crash.
 *
 * <p>Used only by the writing thread. The caller commits after each step, and has the store synced
 * regularly.
 */
public final class StoreErasure {
  /** The outcome of one call of {@link StoreErasure#step}. */
  public enum Step {
    /**
     * The erasure has made progress, writing up to about {@link #STEP_BYTES}, and needs more steps.
     */
    WORKED,
    /**
     * The erasure has to wait for an fsync, for old chunks to pass their retention time, or for a
     * reader of an old version to finish.
     */
    WAITING,
    /**
     * A chunk of the file, written by an earlier release, is too large to be moved with this heap.
     */
    NEEDS_MEMORY,
    /**
     * The erasure is complete and synced to disk. The store file no longer contains any record that
     * was removed before the erasure began.
     */
    DONE
  }

  public static final int STEP_BYTES = 1 << 20;

  private final Path file;
  private final DiskFileStore fileStore;
  private final LongSupplier commits;
  private final LongSupplier syncedCommits;
  private final long oldVersion;

  /**
   * The block of the store file from which to continue overwriting free space with zeros; empty
   * once the end of the file is reached.
   */
  private OptionalLong nextBlock = OptionalLong.of(0);

  private long awaitedCommit;

  StoreErasure(
      Path file, DiskFileStore fileStore, LongSupplier commits, LongSupplier syncedCommits) {
    this.file = file;
    this.fileStore = fileStore;
    this.commits = commits;
    this.syncedCommits = syncedCommits;
    this.oldVersion = fileStore.newestPoint().version();
  }

  /**
   * Performs the next step of the erasure: moves live data out of the old chunks of the store file
   * or, once those are gone, overwrites free space.
   *
   * @param growthBytesMax limits the growth of the file. Moving pauses while the old chunks that
   *     are empty but not yet freed take more than this many bytes
   * @throws BackendFailure when the file cannot be read or written: the process must end
   */
  public Step step(long growthBytesMax) {
    try {
      List<SFChunk> old = fileStore.chunksUpTo(oldVersion);
      return old.isEmpty() ? overwriteFreeSpace() : move(old, growthBytesMax);
    } catch (RuntimeException e) {
      throw new BackendFailure("cannot erase store file " + file + ": " + e.getMessage(), e);
    }
  }

  private Step move(List<SFChunk> old, long growthBytesMax) {
    long deadBlocks =
        old.stream().filter(chunk -> chunk.maxLenLive == 0).mapToLong(chunk -> chunk.len).sum();
    List<SFChunk> live = old.stream().filter(chunk -> chunk.maxLenLive > 0).toList();
    if (live.isEmpty() || deadBlocks * DiskFileStore.BLOCK_BYTES > growthBytesMax) {
      return Step.WAITING;
    }
    List<SFChunk> next = DiskFileStore.first(live, STEP_BYTES, DiskFileStore.MOVED_BYTES_MAX);
    if (next.isEmpty()) {
      return Step.NEEDS_MEMORY;
    }
    return fileStore.rewriteTogether(next) ? Step.WORKED : Step.WAITING;
  }

  private Step overwriteFreeSpace() {
    if (nextBlock.isEmpty()) {
      return syncedCommits.getAsLong() >= awaitedCommit ? Step.DONE : Step.WAITING;
    }
    nextBlock = fileStore.zeroFreeSpace(nextBlock.getAsLong(), STEP_BYTES);
    awaitedCommit = commits.getAsLong() + 1;
    return Step.WORKED;
  }
}
