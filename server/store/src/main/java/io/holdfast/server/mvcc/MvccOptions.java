package io.holdfast.server.mvcc;

import io.holdfast.server.memory.MemoryPlan;

/**
 * Settings of the store that change nothing of what it answers.
 *
 * @param valueCacheBytesMax how many bytes of latest values may be kept in memory; 0 keeps none
 * @param checkpointRecordsMin the index of keys is not written down as long as fewer records have
 *     to be read at a start; an eighth of it when nobody writes
 * @param checkpointStepKeys about how many keys are written down in one step
 * @param seal encrypts values in the store's file
 * @param largeRevisionBytes the events of a revision are held in memory up to this size
 */
public record MvccOptions(
    long valueCacheBytesMax,
    long checkpointRecordsMin,
    int checkpointStepKeys,
    ValueSeal seal,
    long largeRevisionBytes) {
  private static final long LARGE_REVISION_BYTES = 3L << 20;

  /** Fewer are read in a tenth of a second. */
  private static final long CHECKPOINT_RECORDS_MIN = 50_000;

  /** Half a millisecond. */
  private static final int CHECKPOINT_STEP_KEYS = 4_000;

  public MvccOptions {
    if (valueCacheBytesMax < 0) {
      throw new IllegalArgumentException(
          "valueCacheBytesMax is " + valueCacheBytesMax + ": give 0 or more");
    }
    if (checkpointRecordsMin < 1) {
      throw new IllegalArgumentException(
          "checkpointRecordsMin is " + checkpointRecordsMin + ": give 1 or more");
    }
    if (checkpointStepKeys < 1) {
      throw new IllegalArgumentException(
          "checkpointStepKeys is " + checkpointStepKeys + ": give 1 or more");
    }
  }

  /** Without encrypted values. */
  public MvccOptions(long valueCacheBytesMax, long checkpointRecordsMin, int checkpointStepKeys) {
    this(
        valueCacheBytesMax,
        checkpointRecordsMin,
        checkpointStepKeys,
        ValueSeal.NONE,
        LARGE_REVISION_BYTES);
  }

  /** With the usual checkpoints. */
  public MvccOptions(long valueCacheBytesMax) {
    this(valueCacheBytesMax, CHECKPOINT_RECORDS_MIN, CHECKPOINT_STEP_KEYS);
  }

  /** With the cache that this JVM's heap allows. */
  public static MvccOptions defaults() {
    return new MvccOptions(MemoryPlan.ofProcess().valueCacheBytes());
  }

  public MvccOptions withCheckpoints(long recordsMin, int stepKeys) {
    return new MvccOptions(valueCacheBytesMax, recordsMin, stepKeys, seal, largeRevisionBytes);
  }

  public MvccOptions withSeal(ValueSeal other) {
    return new MvccOptions(
        valueCacheBytesMax, checkpointRecordsMin, checkpointStepKeys, other, largeRevisionBytes);
  }

  public MvccOptions withLargeRevisionBytes(long bytes) {
    return new MvccOptions(
        valueCacheBytesMax, checkpointRecordsMin, checkpointStepKeys, seal, bytes);
  }
}
