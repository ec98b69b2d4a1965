package io.holdfast.api.internal;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;

/** Finds the word that a misspelled one stands for. */
public final class Spelling {
  private static final int STEPS_PER_VISIT = 10;

  /** The maximum length of a name to search for, which bounds the depth of the search. */
  private static final int CHARS_MAX = 300;

  /**
   * The words in sorted order, so that those with a common prefix are adjacent and compared
   * together.
   */
  private final String[] sorted;

  private final Map<String, Integer> positions = new HashMap<>();

  private final LongConsumer meter;

  /**
   * Indexes the words, so that a search visits only those that start similarly. Immutable.
   *
   * @param meter receives the CPU cost of searches in steps, and may throw to abort one
   */
  public Spelling(Collection<String> words, LongConsumer meter) {
    this.meter = meter;
    words.forEach(word -> positions.putIfAbsent(word, positions.size()));
    sorted = positions.keySet().stream().sorted().toArray(String[]::new);
  }

  /**
   * Returns the word that needs the fewest single-letter edits to match {@code name}, or empty if
   * all need more than {@code distanceMax}. This indexes the words for one search only.
   */
  public static Optional<String> nearest(String name, Collection<String> words, int distanceMax) {
    return new Spelling(words, steps -> {}).nearest(name, distanceMax);
  }

  /**
   * Returns the first of the words that need the fewest edits, up to {@code distanceMax}. An edit
   * changes, adds or removes a letter, or swaps it with its neighbor.
   */
  public Optional<String> nearest(String name, int distanceMax) {
    Search search = new Search(name);
    for (int edits = 0;
        edits <= distanceMax && name.length() <= CHARS_MAX && search.found.isEmpty();
        edits++) {
      search.visit(0, sorted.length, 0, 0, edits);
    }
    return search.found.stream().min(Comparator.comparing(positions::get));
  }

  /**
   * Returns the index of the first word in a range of {@link #sorted} whose character at position
   * {@code depth} is at least {@code letter}.
   */
  private int firstFrom(int from, int to, int depth, int letter) {
    int low = from;
    int high = to;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (sorted[middle].length() == depth || sorted[middle].charAt(depth) < letter) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private final class Search {
    private final String name;
    private final Set<String> found = new HashSet<>();

    Search(String name) {
      this.name = name;
    }

    /**
     * Searches the words from index {@code from} to {@code to}. Their first {@code depth} letters
     * are already matched with the first {@code at} letters of the name, and {@code edits} edits
     * remain.
     */
    void visit(int from, int to, int depth, int at, int edits) {
      meter.accept(STEPS_PER_VISIT);
      if (from == to || at > name.length()) {
        return;
      }
      if (at < name.length()) {
        follow(from, to, depth, name.charAt(at), at + 1, edits);
      } else if (sorted[from].length() == depth) {
        found.add(sorted[from]);
      }
      if (edits == 0) {
        return;
      }
      visit(from, to, depth, at + 1, edits - 1);
      int start = firstFrom(from, to, depth, 0);
      while (start < to) {
        char letter = sorted[start].charAt(depth);
        int end = firstFrom(start, to, depth, letter + 1);
        if (at == name.length() || name.charAt(at) != letter) {
          visit(start, end, depth + 1, at, edits - 1);
          visit(start, end, depth + 1, at + 1, edits - 1);
          if (at + 1 < name.length() && name.charAt(at + 1) == letter) {
            follow(start, end, depth + 1, name.charAt(at), at + 2, edits - 1);
          }
        }
        start = end;
      }
    }

    private void follow(int from, int to, int depth, char letter, int at, int edits) {
      int start = firstFrom(from, to, depth, letter);
      visit(start, firstFrom(start, to, depth, letter + 1), depth + 1, at, edits);
    }
  }
}
