package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.CommandFailure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The order in which to write keys that set the same property. The newest key wins, so some keys
 * may need a later revision than others.
 *
 * @param steps for each such key that is written, the index of its revision, starting at 0
 * @param rivals the competing keys that are not written, and must not change meanwhile
 * @param notes messages about overridden keys that are deleted or skipped, and keys that are
 *     rewritten
 * @param conflict describes the keys, if writing them in one revision would let the wrong one win
 */
public record WriteOrder(
    Map<Bytes, Integer> steps, List<Change> rivals, List<String> notes, Optional<String> conflict) {
  static final WriteOrder ANY = new WriteOrder(Map.of(), List.of(), List.of(), Optional.empty());

  static WriteOrder of(KeyUpdate update, List<Change> rivals) {
    Set<Octets> overlapping = new HashSet<>();
    update.overlaps().forEach(one -> overlapping.addAll(List.of(one.winner(), one.loser())));
    Map<Bytes, Integer> steps = new HashMap<>();
    for (int step = 0; step < update.steps().size(); step++) {
      for (Octets key : update.steps().get(step).keySet()) {
        if (overlapping.contains(key)) {
          steps.put(Bytes.of(key.toByteArray()), step);
        }
      }
    }
    return new WriteOrder(
        steps,
        rivals,
        update.notes(),
        update.conflicts().isEmpty() ? Optional.empty() : Optional.of(update.describeConflicts()));
  }

  /**
   * Throws a {@link CommandFailure} if writing all keys in one revision would change which key wins
   * a property that several of them set.
   */
  public void requireOneRevision() {
    if (conflict.isPresent()) {
      throw CommandFailure.failed(
              "one revision cannot keep the order of the keys: " + conflict.get(),
              "Use --in-steps of copy, import or rollback, or set each property in only one of the keys.")
          .unchanged();
    }
  }

  /**
   * Groups changes into the fewest revisions in which the right key still wins each property that
   * several keys set.
   */
  List<List<Change>> revisions(List<Change> changes) {
    return List.copyOf(
        changes.stream()
            .collect(
                Collectors.groupingBy(
                    one -> steps.getOrDefault(one.key(), 0), TreeMap::new, Collectors.toList()))
            .values());
  }

  /**
   * Returns the changes reordered so that, of the keys that set the same property, the one that
   * should take precedence is written last. The result can then be split into transactions at any
   * point. If such keys are planned for the same revision, the one whose name sorts first takes
   * precedence, so it is placed later.
   */
  List<Change> arrange(List<Change> sequence) {
    Iterator<Change> weakestFirst =
        sequence.stream()
            .filter(one -> steps.containsKey(one.key()))
            .sorted(
                Comparator.<Change, Integer>comparing(one -> steps.get(one.key()))
                    .thenComparing(one -> one.key().asUtf8(), Comparator.reverseOrder()))
            .iterator();
    List<Change> arranged = new ArrayList<>();
    sequence.forEach(one -> arranged.add(steps.containsKey(one.key()) ? weakestFirst.next() : one));
    return arranged;
  }

  /**
   * Returns the longest prefix of a sequence from {@link #arrange} that can be written in one
   * revision without changing which key wins a property.
   */
  List<Change> firstRevision(List<Change> sequence) {
    Integer first = null;
    for (int index = 0; index < sequence.size(); index++) {
      Integer step = steps.get(sequence.get(index).key());
      if (first == null) {
        first = step;
      } else if (step != null && !step.equals(first)) {
        return sequence.subList(0, index);
      }
    }
    return sequence;
  }
}
