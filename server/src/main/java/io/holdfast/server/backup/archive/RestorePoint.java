package io.holdfast.server.backup.archive;

import io.holdfast.server.raft.Entry;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The place in the log that a revision or a time means. What is asked for is found exactly or
 * refused.
 *
 * @param chains each leads there; the shortest way first
 */
public record RestorePoint(Position position, List<Chain> chains) {
  private static final String SEE_LIST = "; `holdfast snapshot list` shows what it has";

  /** Right after the entry that made a revision, or else a base of that revision. */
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
    // An entry that cannot be read may be of another history, unless its chain ran beside the
    // others.
    if (!makers.isEmpty()
        && (failures.isEmpty()
            || leading.stream().anyMatch(chain -> ranBeside(chain, covering, revision)))) {
      return new RestorePoint(makers.get(0).position(), leading);
    }
    if (!failures.isEmpty()) {
      throw new IOException(String.join("; ", failures));
    }
    Chain earliest = covering.get(covering.size() - 1);
    return new RestorePoint(earliest.start(), List.of(earliest));
  }

  /** After all entries that a member had applied at a time. */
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

  /** After the last entry that was archived. */
  public static RestorePoint latest(List<Chain> all) throws IOException {
    if (all.isEmpty()) {
      throw new IOException("the archive is empty");
    }
    requireOneCluster(all);
    // A base has all that was committed before it. A chain that ended earlier and yet reaches
    // further is of a history that a restore has left.
    long newestBase = all.stream().mapToLong(chain -> chain.start().millis()).max().orElseThrow();
    List<Chain> current = newestFirst(all, chain -> chain.end().millis() >= newestBase);
    return furthest(current.stream().map(Chain::end).toList(), current);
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

  /** Whether a chain overlaps in time with all others that began below a revision. */
  private static boolean ranBeside(Chain chain, List<Chain> others, long revision) {
    return others.stream()
        .filter(other -> other.start().revision() < revision)
        .allMatch(
            other ->
                other.start().millis() <= chain.end().millis()
                    && chain.start().millis() <= other.end().millis());
  }

  private static boolean isSame(Entry one, Entry other) {
    return one.index() == other.index() && Arrays.equals(one.data(), other.data());
  }

  private static void requireOneCluster(List<Chain> chains) throws IOException {
    List<String> clusters =
        chains.stream().map(chain -> chain.name().cluster()).distinct().toList();
    if (clusters.size() > 1) {
      throw new IOException(
          "it may mean several clusters: give one of " + clusters + " with --chain" + SEE_LIST);
    }
  }

  private static IOException ambiguous(List<Chain> chains) {
    return new IOException(
        "this revision was made more than once, as happens after a restore: give one of "
            + chains.stream().map(Chain::name).toList()
            + " with --chain");
  }
}
