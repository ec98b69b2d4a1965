package io.holdfast.server.service;

/**
 * What became of archiving since the member started.
 *
 * @param revision up to which this member has archived; 0 before its first base
 * @param reachedMillis the same as a time since 1970
 * @param gapsTotal chains that ended before the next one began
 */
public record ArchiveCounters(
    long revision,
    long reachedMillis,
    long pendingBytes,
    long basesTotal,
    long failuresTotal,
    long gapsTotal,
    Rehearsals rehearsals) {
  /** Restores that the member has tried by itself; times are those of the last that succeeded. */
  public record Rehearsals(
      long succeededTotal, long failedTotal, long lastSuccessMillis, long lastDurationNanos) {
    public static final Rehearsals NONE = new Rehearsals(0, 0, 0, 0);
  }
}
