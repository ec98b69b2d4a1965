package io.holdfast.server.apply;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.PairVisitor;
import io.holdfast.server.mvcc.ResultMeter;

/**
 * How much a command that writes may read into memory: pairs for its answer, or to compare with.
 *
 * <p>Every member executes the command and must come to the same end, so the bound is one number,
 * and what is counted follows from the state and the command alone: lengths of keys and values, and
 * a round figure for each pair. The memory there is plays no part, unlike for reads outside the
 * log.
 */
final class ReadBudget implements ResultMeter {
  /** Part of what a command means: another number would be another state machine. */
  static final long BYTES_MAX = 32L << 20;

  private static final int KEYS_PER_STEP = 256;

  private final long bytesMax;
  private final boolean keeps;
  private final Runnable progress;
  private long bytes;
  private int keysInStep;

  /**
   * Creates a budget with nothing read.
   *
   * @param keeps whether somebody on this member waits for the pairs; they count either way
   * @param progress run after each small step
   */
  ReadBudget(long bytesMax, boolean keeps, Runnable progress) {
    this.bytesMax = bytesMax;
    this.keeps = keeps;
    this.progress = progress;
  }

  /**
   * Counts a pair.
   *
   * @throws io.holdfast.server.error.StoreException WRITE_READS_TOO_MUCH
   */
  @Override
  public void add(long more) {
    bytes += more;
    if (bytes > bytesMax) {
      throw EtcdError.WRITE_READS_TOO_MUCH.asException();
    }
  }

  @Override
  public void examined(int keys) {
    keysInStep += keys;
    if (keysInStep >= KEYS_PER_STEP) {
      keysInStep = 0;
      progress.run();
    }
  }

  @Override
  public void loaded(int recordBytes) {
    progress.run();
  }

  @Override
  public boolean keeps(KeyValue pair) {
    return keeps;
  }

  /** For a read that only counts against this budget. */
  ResultMeter counting() {
    return new PairVisitor(this, this, pair -> {});
  }

  /** For a read that was counted ahead of its turn, and must not fail now. */
  ResultMeter prepaid() {
    return new ReadBudget(Long.MAX_VALUE, keeps, progress);
  }

  /** What was read so far. */
  long bytes() {
    return bytes;
  }
}
