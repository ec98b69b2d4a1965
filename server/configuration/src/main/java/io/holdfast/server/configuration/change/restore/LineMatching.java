package io.holdfast.server.configuration.change.restore;

import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the longest common subsequence of two lists of lines, with Myers' algorithm. Unlike a diff
 * library, it limits its memory and charges its work to the {@link WorkMeter}.
 */
final class LineMatching {
  /** The maximum number of added and removed lines. Memory use grows with its square. */
  private static final int EDITS_MAX = 1_000;

  private LineMatching() {}

  /**
   * Returns the index in {@code to} of each line of {@code from}, or -1 if it is not there. No line
   * matches if more than 1,000 were added or removed.
   */
  static int[] of(List<String> from, List<String> to) {
    int[] matches = new int[from.size()];
    Arrays.fill(matches, -1);
    // rounds.get(d)[i] is the furthest index in "from" that can be reached with d edits: i
    // deletions and d - i insertions.
    List<int[]> rounds = new ArrayList<>();
    for (int edits = 0; edits <= EDITS_MAX; edits++) {
      int[] reached = new int[edits + 1];
      rounds.add(reached);
      for (int deletions = 0; deletions <= edits; deletions++) {
        int start = startOf(rounds, edits, deletions);
        int shift = edits - 2 * deletions;
        int end = start;
        while (end < from.size()
            && end + shift < to.size()
            && from.get(end).equals(to.get(end + shift))) {
          end++;
        }
        WorkMeter.spend(1L + end - start);
        reached[deletions] = end;
        if (end == from.size() && end + shift == to.size()) {
          trace(rounds, deletions, matches);
          return matches;
        }
      }
    }
    return matches;
  }

  private static boolean endsWithDeletion(List<int[]> rounds, int edits, int deletions) {
    return deletions > 0
        && (deletions == edits
            || rounds.get(edits - 1)[deletions - 1] >= rounds.get(edits - 1)[deletions]);
  }

  private static int startOf(List<int[]> rounds, int edits, int deletions) {
    if (edits == 0) {
      return 0;
    }
    int[] before = rounds.get(edits - 1);
    return endsWithDeletion(rounds, edits, deletions)
        ? before[deletions - 1] + 1
        : before[deletions];
  }

  private static void trace(List<int[]> rounds, int allDeletions, int[] matches) {
    int deletions = allDeletions;
    for (int edits = rounds.size() - 1; edits >= 0; edits--) {
      int end = rounds.get(edits)[deletions];
      for (int line = startOf(rounds, edits, deletions); line < end; line++) {
        matches[line] = line + edits - 2 * deletions;
      }
      deletions -= endsWithDeletion(rounds, edits, deletions) ? 1 : 0;
    }
  }
}
