package io.holdfast.server.backupfile.archive;

import io.holdfast.server.raft.log.Entry;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The log position to which a point-in-time recovery restores, for a requested revision or time. If
 * the archive does not determine it exactly, the lookup fails.
 *
 * @param chains the base snapshots, with their log entries, from which it can be restored; the one
 *     with the shortest replay first
 */
public record RestorePoint(Position position, List<Chain> chains) {
  private static final String SEE_LIST =
      "; `holdfast snapshot list` shows the available restore points";

  /**
   * The number of Raft log indexes before the first write of a restored cluster: the restored state
   * has index 1, and the first leader's empty entry has index 2.
   */
  private static final long INDEXES_BEFORE_WRITES = 2;

  /**
   * Returns the restore point right after the log entry that created a revision. If that entry is
   * not archived, a base snapshot at exactly that revision is used.
   */
  public static RestorePoint ofRevision(List<Chain> all, long revision) throws IOException {
    List<Chain> covering =
        newestFirst(
            all,
            chain -> chain.start().revision() <= revision && revision <= chain.end().revision());
    if (covering.isEmpty()) {
      throw new IOException("the archive does not have revision " + revision + SEE_LIST);
    }
    requireOneCluster(covering);
    List<Chain> leading = new ArrayList<>();
    List<ArchivedEntry> makers = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (Chain chain : covering) {
      try {
        chain
            .maker(revision)
            .ifPresent(
                maker -> {
                  makers.add(maker);
                  leading.add(chain);
                });
      } catch (IOException e) {
        failures.add(chain.name() + ": " + e.getMessage());
      }
    }
    if (makers.stream().anyMatch(maker -> !isSame(maker.entry(), makers.get(0).entry()))) {
      throw ambiguous(leading);
    }
    // makers has the archived entries that created the revision, and failures has the chains (base
    // snapshots with their log entries) that could not be read. An unreadable chain may come from
    // another Raft log, as after a restore, where the same revision number means different data. So
    // after a failure, use the entry only if a chain that has it overlaps in time with all chains
    // that may have it.
    if (!makers.isEmpty()
        && (failures.isEmpty()
            || leading.stream().anyMatch(chain -> ranBeside(chain, covering, revision)))) {
      requireNoGapElsewhere(all, leading.get(0), revision);
      return new RestorePoint(makers.get(0).position(), leading);
    }
    if (!failures.isEmpty()) {
      throw new IOException(String.join("; ", failures));
    }
    Chain earliest = covering.get(covering.size() - 1);
    requireNoGapElsewhere(all, earliest, revision);
    return new RestorePoint(earliest.start(), List.of(earliest));
  }

  /**
   * Fails if the revision may also exist in another Raft log of this cluster, in a range that was
   * not archived. After a restore, the old and the new cluster can both create the same revision
   * number.
   */
  private static void requireNoGapElsewhere(List<Chain> all, Chain found, long revision)
      throws IOException {
    List<Chain> cluster =
        newestFirst(all, chain -> chain.name().cluster().equals(found.name().cluster()));
    List<Chain> above = newestFirst(cluster, chain -> chain.start().revision() >= revision);
    for (Chain rival : cluster) {
      boolean covers = rival.start().revision() <= revision && revision <= rival.end().revision();
      if (covers || Lineage.of(rival, found) != Lineage.DIFFERENT) {
        continue;
      }
      boolean gap =
          rival.end().revision() < revision
              ? above.stream().anyMatch(later -> mayContinue(rival, later, found))
              : mayHavePassed(rival, revision, above);
      if (gap) {
        throw new IOException(
            "revision "
                + revision
                + " may exist in more than one history, as happens after a restore, and is not"
                + " archived for the history of "
                + rival.name()
                + ": to restore it from the other history, select "
                + found.name()
                + " with --chain"
                + SEE_LIST);
      }
    }
  }

  /**
   * Returns whether the chain {@code later} may continue the Raft log of the chain {@code rival}
   * after a gap in the WAL archive. (A chain is a base snapshot with its log entries.) The revision
   * to restore would then be ambiguous, because that gap may hide a different revision with the
   * same number.
   *
   * @param rival a chain that ends before the revision to restore
   * @param later a chain that starts at or after that revision
   * @param found the chain that has the revision; it is from another Raft log than {@code rival}
   */
  private static boolean mayContinue(Chain rival, Chain later, Chain found) {
    return Lineage.positionsAgree(rival, later)
        && (Lineage.of(later, found) == Lineage.DIFFERENT
            || (found.start().millis() <= rival.start().millis()
                && rival.start().millis() <= later.start().millis()));
  }

  /**
   * Returns whether the cluster that archived the chain {@code rival} may have created a revision
   * by a write of its own, instead of getting it from the backup that it was restored from. (A
   * chain is a base snapshot with its log entries.)
   *
   * <p>Each new revision takes one Raft log entry, and a restored cluster starts a new log. A base
   * snapshot at revision 1000 and Raft index 50 therefore proves that its cluster did not write
   * revision 900.
   *
   * @param above the chains whose base snapshot is at or after the revision
   */
  private static boolean mayHavePassed(Chain rival, long revision, List<Chain> above) {
    return above.stream()
        .filter(chain -> Lineage.positionsAgree(chain, rival))
        .map(Chain::start)
        .allMatch(
            base ->
                base.revision() > revision
                    && base.revision() - revision < base.index() - INDEXES_BEFORE_WRITES);
  }

  /** Returns the point after all entries that a member had applied at the given time. */
  public static RestorePoint ofTime(List<Chain> all, Instant time) throws IOException {
    long millis = time.toEpochMilli();
    List<Chain> covering =
        newestFirst(
            all, chain -> chain.start().millis() <= millis && millis <= chain.end().millis());
    if (covering.isEmpty()) {
      String before =
          all.stream()
              .map(Chain::end)
              .filter(end -> end.millis() < millis)
              .max(Comparator.comparingLong(Position::millis))
              .map(end -> "; the last point before it is " + end)
              .orElse("");
      throw new IOException("the archive does not cover " + time + before + SEE_LIST);
    }
    requireOneCluster(covering);
    for (Chain chain : covering) {
      if (Lineage.of(covering.get(0), chain) == Lineage.DIFFERENT) {
        throw undecided(covering.get(0), chain);
      }
    }
    List<Position> reached = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (Chain chain : covering) {
      try {
        reached.add(chain.at(millis));
      } catch (IOException e) {
        failures.add(chain.name() + ": " + e.getMessage());
      }
    }
    if (reached.isEmpty()) {
      throw new IOException(String.join("; ", failures));
    }
    return furthest(reached, covering);
  }

  /** Returns the point after the last archived entry. */
  public static RestorePoint latest(List<Chain> all) throws IOException {
    if (all.isEmpty()) {
      throw new IOException("the archive is empty");
    }
    requireOneCluster(all);
    // The archive may have chains (base snapshots with their log entries) from several Raft logs,
    // as after a restore. Use timestamps only to choose the most recent Raft log. Within that log,
    // the latest entry is the one with the highest index.
    Chain newest = newestFirst(all, chain -> true).get(0);
    List<Chain> open = new ArrayList<>();
    List<Chain> abandoned = new ArrayList<>();
    for (Chain chain : all) {
      if (chain.name().equals(newest.name())) {
        continue;
      }
      boolean reaches = chain.end().index() >= newest.end().index();
      if (Lineage.of(newest, chain) != Lineage.DIFFERENT) {
        if (reaches) {
          open.add(chain);
        }
      } else if (reaches && chain.overlapsInTime(newest)) {
        throw undecided(newest, chain);
      } else {
        abandoned.add(chain);
      }
    }
    List<Chain> current = takeLinked(List.of(newest), open);
    RestorePoint point = furthest(current.stream().map(Chain::end).toList(), current);
    open.removeAll(takeLinked(abandoned, new ArrayList<>(open)));
    for (Chain chain : open) {
      if (chain.end().index() > point.position().index()
          && Lineage.of(point.chains().get(0), chain) != Lineage.DIFFERENT) {
        throw undecided(point.chains().get(0), chain);
      }
    }
    return point;
  }

  /**
   * Returns the chains (base snapshots with their log entries) in {@code first}, plus those in
   * {@code open} that come from the same Raft log. The latter are removed from {@code open}. Two
   * chains count as the same log if they share an entry, or if they overlap in time and nothing
   * shows that they differ. Chains that are linked through other chains count too.
   */
  private static List<Chain> takeLinked(List<Chain> first, List<Chain> open) {
    List<Chain> linked = new ArrayList<>(first);
    for (int place = 0; place < linked.size(); place++) {
      Chain known = linked.get(place);
      List<Chain> more = open.stream().filter(chain -> areLinked(known, chain)).toList();
      open.removeAll(more);
      linked.addAll(more);
    }
    return linked;
  }

  private static boolean areLinked(Chain one, Chain other) {
    Lineage lineage = Lineage.of(one, other);
    return lineage == Lineage.SAME || (lineage == Lineage.UNKNOWN && one.overlapsInTime(other));
  }

  private static RestorePoint furthest(List<Position> reached, List<Chain> chains) {
    Position best = Collections.max(reached, Comparator.comparingLong(Position::index));
    return new RestorePoint(
        best,
        newestFirst(
            chains,
            chain -> chain.start().index() <= best.index() && best.index() <= chain.end().index()));
  }

  private static List<Chain> newestFirst(List<Chain> chains, Predicate<Chain> wanted) {
    return chains.stream()
        .filter(wanted)
        .sorted(Comparator.comparingLong(chain -> -chain.start().millis()))
        .toList();
  }

  /**
   * Returns whether a chain (a base snapshot with its log entries) was being archived at the same
   * time as each of {@code others}, which suggests that they come from the same Raft log. Chains
   * whose base snapshot is at or after {@code revision} are ignored.
   */
  private static boolean ranBeside(Chain chain, List<Chain> others, long revision) {
    return others.stream()
        .filter(other -> other.start().revision() < revision)
        .allMatch(chain::overlapsInTime);
  }

  private static boolean isSame(Entry one, Entry other) {
    return one.index() == other.index() && Arrays.equals(one.data(), other.data());
  }

  private static void requireOneCluster(List<Chain> chains) throws IOException {
    List<String> clusters =
        chains.stream().map(chain -> chain.name().cluster()).distinct().toList();
    if (clusters.size() > 1) {
      throw new IOException(
          "the archive matches several clusters: select one of "
              + clusters
              + " with --chain"
              + SEE_LIST);
    }
  }

  private static IOException undecided(Chain one, Chain other) {
    return new IOException(
        "cannot determine which chain is current, as happens after a restore or with a"
            + " wrong clock: select "
            + one.name()
            + " or "
            + other.name()
            + " with --chain"
            + SEE_LIST);
  }

  private static IOException ambiguous(List<Chain> chains) {
    return new IOException(
        "this revision exists in more than one history, as happens after a restore:"
            + " select one of "
            + chains.stream().map(Chain::name).toList()
            + " with --chain");
  }
}
