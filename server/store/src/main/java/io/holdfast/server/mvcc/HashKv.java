package io.holdfast.server.mvcc;

/**
 * A checksum of the history up to a revision. Members at the same {@code compactRevision} have the
 * same hash at the same {@code hashRevision}, however far each has got with removing compacted
 * records.
 *
 * @param hash CRC32C, unsigned in the low 32 bits
 * @param compactRevision -1 when nothing was ever compacted
 * @param hashRevision the last revision that went into the hash
 * @param currentRevision the store's revision when it was computed
 */
public record HashKv(int hash, long compactRevision, long hashRevision, long currentRevision) {
  /** What etcd returns for an empty store. */
  private static final int OF_EMPTY_HISTORY = 1_084_519_789;

  /**
   * Returns the hash that users see. It is never 0, the checksum of no records, which JSON omits.
   * Members compare {@link #hash}, which has to stay the same in every release.
   */
  public int shownHash() {
    return hash == 0 ? OF_EMPTY_HISTORY : hash;
  }
}
