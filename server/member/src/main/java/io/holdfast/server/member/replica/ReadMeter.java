package io.holdfast.server.member.replica;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.mvcc.ResultMeter;

/**
 * Measures one attempt to read keys from the store. It reserves memory as the result grows. It
 * aborts the attempt with {@link Retry} if memory is short, or if the read is too large for the
 * thread that it runs on (see {@link Effort}).
 */
final class ReadMeter implements ResultMeter {
  /** A read extends its memory reservation whenever its result exceeds it by this many bytes. */
  private static final long STEP_BYTES = 8 << 10;

  /** Where a read runs, and how much work it may do there. */
  enum Effort {
    /**
     * A read that runs directly on the Raft loop or a network thread. It may take only a few
     * microseconds, and must not access a file.
     */
    INLINE(256, MemoryBudget.SMALL_BYTES),
    /** A read of a few milliseconds. It runs on a worker thread that long reads never occupy. */
    SHORT(20_000, MemoryBudget.MEDIUM_BYTES),
    /** A read of any size. It runs on one of the worker threads for long reads. */
    LONG(Long.MAX_VALUE, Long.MAX_VALUE);

    private final long keysMax;
    private final long bytesMax;

    Effort(long keysMax, long bytesMax) {
      this.keysMax = keysMax;
      this.bytesMax = bytesMax;
    }
  }

  /** Aborts an attempt that must be retried on another thread, or when memory is available. */
  static final class Retry extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long missingBytes;

    private Retry(long missingBytes) {
      super(null, null, false, false);
      this.missingBytes = missingBytes;
    }

    /** Returns the minimum memory that the read needs, or 0 if it needs another thread instead. */
    long missingBytes() {
      return missingBytes;
    }
  }

  private final Effort effort;
  private final Reservation reservation;
  private final long pageBytes;
  private final boolean countsRest;
  private long reservedBytes;
  private long bytes;
  private long keys;
  private long loadedBytes;

  /**
   * Creates the meter for one attempt to read keys from the store.
   *
   * @param effort the kind of thread that the read runs on, which limits its keys and bytes
   * @param memory the reservation to which the memory of the result is added
   * @param reservedBytes the memory that was reserved for the read in advance
   */
  ReadMeter(Effort effort, ResponseMemory memory, long reservedBytes) {
    this.effort = effort;
    this.reservation = memory.reservation();
    this.pageBytes = memory.pageBytes();
    this.countsRest = memory.countsRest();
    this.reservedBytes = reservedBytes;
  }

  @Override
  public void add(long more) {
    bytes += more;
    allow(bytes <= effort.bytesMax);
    if (bytes - reservedBytes < STEP_BYTES) {
      return;
    }
    if (bytes > reservation.budget().largestBytes()) {
      reservation.budget().countRefusal();
      throw EtcdError.ANSWER_TOO_LARGE.asException();
    }
    if (!reservation.tryAdd(bytes - reservedBytes)) {
      throw new Retry(bytes);
    }
    reservedBytes = bytes;
  }

  @Override
  public void examined(int more) {
    keys += more;
    allow(keys <= effort.keysMax);
  }

  @Override
  public void loading() {
    allow(effort != Effort.INLINE);
  }

  @Override
  public void loaded(int more) {
    loadedBytes += more;
    allow(loadedBytes <= effort.bytesMax);
  }

  @Override
  public boolean isFull() {
    return bytes >= pageBytes;
  }

  @Override
  public boolean countsRest() {
    return countsRest;
  }

  /** Releases the memory that was reserved but not used, after the read has succeeded. */
  void succeeded() {
    if (reservedBytes > bytes) {
      reservation.release(reservedBytes - bytes);
    }
  }

  /** Releases all memory reserved for this attempt, after the read has failed. */
  void failed() {
    if (reservedBytes > 0) {
      reservation.release(reservedBytes);
    }
  }

  private static void allow(boolean withinEffort) {
    if (!withinEffort) {
      throw new Retry(0);
    }
  }
}
