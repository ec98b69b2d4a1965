package io.holdfast.server.backupfile.archive;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Whether two chains (base snapshots with their log entries) in the WAL archive come from the same
 * Raft log. They may not even if their cluster IDs are equal, because a restored cluster can keep
 * its ID while its log starts again at index 1. Only log contents decide, never clocks.
 */
enum Lineage {
  SAME,
  DIFFERENT,
  UNKNOWN;

  /**
   * Determines whether two chains of the archive come from the same Raft log, reading at most one
   * file of each.
   */
  static Lineage of(Chain one, Chain other) {
    if (one.name().equals(other.name())) {
      return SAME;
    }
    if (!positionsAgree(one, other)) {
      return DIFFERENT;
    }
    long index = Math.min(one.end().index(), other.end().index());
    if (index <= Math.max(one.start().index(), other.start().index())) {
      return UNKNOWN;
    }
    try {
      Optional<ArchivedEntry> first = one.entry(index);
      Optional<ArchivedEntry> second = other.entry(index);
      return first.isPresent() && second.isPresent() ? of(first.get(), second.get()) : UNKNOWN;
    } catch (IOException unreadable) {
      // An unreadable archive file does not show whether the two Raft logs are the same. The error
      // can be ignored here, because a restore that needs the file reports it.
      return UNKNOWN;
    }
  }

  /**
   * Determines from two entries with the same index whether they come from the same Raft log. Equal
   * commands prove that, because each has a unique request ID. A new leader's empty entry proves
   * nothing.
   */
  private static Lineage of(ArchivedEntry one, ArchivedEntry other) {
    if (one.revision() != other.revision()
        || one.entry().term() != other.entry().term()
        || !Arrays.equals(one.entry().data(), other.entry().data())) {
      return DIFFERENT;
    }
    return one.entry().data().length > 0 ? SAME : UNKNOWN;
  }

  /**
   * Returns whether the indexes and revisions at which two chains start and end are consistent with
   * a single Raft log. Reads no files.
   */
  static boolean positionsAgree(Chain one, Chain other) {
    return agree(one.start(), other.start())
        && agree(one.start(), other.end())
        && agree(one.end(), other.start())
        && agree(one.end(), other.end());
  }

  /**
   * Returns whether two positions, each a Raft index with the store's revision at that index, can
   * come from the same Raft log. Each log entry creates at most one revision, so between the
   * positions the revision must not fall, nor grow by more than the index does.
   */
  private static boolean agree(Position one, Position other) {
    long entries = other.index() - one.index();
    long revisions = other.revision() - one.revision();
    return Math.min(0, entries) <= revisions && revisions <= Math.max(0, entries);
  }
}
