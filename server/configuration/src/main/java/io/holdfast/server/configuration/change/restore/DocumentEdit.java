package io.holdfast.server.configuration.change.restore;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Sets;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.configuration.change.restore.DocumentVersion.Property;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives some properties of a document their previous values, and keeps the rest of its text. It
 * tries two ways of editing the text, and accepts a result only if parsing it shows that exactly
 * those properties changed.
 *
 * @param before the text before the temporary change
 * @param after the text that the temporary change wrote
 * @param now the stored text
 */
record DocumentEdit(
    DocumentVersion before, DocumentVersion after, DocumentVersion now, Set<Property> restored) {
  private static final CharMatcher SEPARATOR = CharMatcher.anyOf(":= ");

  /**
   * Returns the document's text with the properties in {@code restored} set back to their previous
   * values. It first tries to undo the line edits, and then to replace the values in place. Returns
   * empty if neither attempt restores exactly those properties and leaves all others unchanged.
   */
  Optional<Octets> result(Function<Octets, Optional<DocumentVersion>> parser) {
    return Stream.<Supplier<List<String>>>of(this::withLinesReverted, this::withValuesReplaced)
        .flatMap(attempt -> parser.apply(now.join(attempt.get())).stream())
        .filter(one -> one.differencesFrom(now).equals(restored))
        .filter(one -> Collections.disjoint(one.differencesFrom(before), restored))
        .map(DocumentVersion::bytes)
        .findFirst();
  }

  /**
   * Returns the stored lines with the temporary change's line edits undone, like a reversed patch.
   * The lines of properties that are not restored stay as they are.
   */
  private List<String> withLinesReverted() {
    Set<Property> left = Sets.difference(before.differencesFrom(after), restored);
    Set<Integer> keptAfter = after.linesOf(left);
    Set<Integer> skippedBefore = before.linesOf(left);
    List<String> previous = before.lines();
    List<String> present = now.lines();
    int[] inBefore = LineMatching.of(after.lines(), previous);
    int[] inNow = LineMatching.of(after.lines(), present);
    if (after.linesOf(restored).stream()
        .anyMatch(line -> line < inNow.length && inBefore[line] < 0 && inNow[line] < 0)) {
      // A line that the temporary change wrote has been reformatted since, so it cannot be found
      // and removed. Leave the text unchanged, as the property would otherwise appear twice.
      return present;
    }
    Map<Integer, List<String>> inserted = new HashMap<>();
    Set<Integer> removed = new HashSet<>();
    int start = 0;
    for (int end = 0; end <= inBefore.length; end++) {
      if (end < inBefore.length && inBefore[end] < 0) {
        if (!keptAfter.contains(end)) {
          removed.add(inNow[end]);
        }
        continue;
      }
      List<String> lines =
          IntStream.range(
                  start == 0 ? 0 : inBefore[start - 1] + 1,
                  end < inBefore.length ? inBefore[end] : previous.size())
              .filter(line -> !skippedBefore.contains(line))
              .mapToObj(previous::get)
              .toList();
      if (!lines.isEmpty()) {
        int place = placeOf(inNow, start, end, removed).orElse(present.size());
        inserted.computeIfAbsent(place, any -> new ArrayList<>()).addAll(lines);
      }
      start = end + 1;
    }
    return edited(present, inserted, removed);
  }

  /**
   * Returns the line index in the stored text at which to put back lines that the temporary change
   * had replaced or deleted. It prefers the position of a replacement line that is now being
   * removed. Otherwise it uses the position next to a neighboring line that still exists.
   *
   * @param inNow for each line that the temporary change left in the document, its index in the
   *     stored text, or -1 if it is no longer there
   * @param start the index in {@code inNow} of the first replacement line
   * @param end the index in {@code inNow} after the last replacement line
   * @param removed the indexes of the stored lines that are being removed
   */
  private static Optional<Integer> placeOf(int[] inNow, int start, int end, Set<Integer> removed) {
    int afterPrevious = start == 0 ? 0 : inNow[start - 1] + 1;
    return Stream.of(
            Arrays.stream(inNow, start, end).filter(removed::contains),
            IntStream.of(afterPrevious).filter(line -> start == 0 || line > 0),
            Arrays.stream(inNow, start, inNow.length))
        .flatMap(IntStream::boxed)
        .filter(line -> line >= 0)
        .findFirst();
  }

  private static List<String> edited(
      List<String> lines, Map<Integer, List<String>> inserted, Set<Integer> removed) {
    List<String> result = new ArrayList<>();
    for (int line = 0; line <= lines.size(); line++) {
      result.addAll(inserted.getOrDefault(line, List.of()));
      if (line < lines.size() && !removed.contains(line)) {
        result.add(lines.get(line));
      }
    }
    return result;
  }

  /**
   * Returns the document's current lines, with the value of each property to restore replaced by
   * the one it had before the temporary change. Only the value's text is edited, so this also works
   * for a line that was reformatted since, or that holds several properties.
   */
  private List<String> withValuesReplaced() {
    List<String> lines = new ArrayList<>(now.lines());
    Set<Property> added = Sets.filter(restored, one -> before.entriesOf(one).isEmpty());
    restored.stream()
        .filter(one -> now.entriesOf(one).size() == 1 && before.entriesOf(one).size() == 1)
        // A line can hold several values. Replace them from right to left, so that one replacement
        // does not shift the columns of those still to be replaced.
        .sorted(Comparator.comparingInt(one -> -now.entriesOf(one).get(0).position().column()))
        .forEach(one -> replace(lines, now.entriesOf(one).get(0), before.entriesOf(one).get(0)));
    return edited(lines, Map.of(), now.linesOf(added));
  }

  private static void replace(List<String> lines, Entry present, Entry previous) {
    int index = Math.min(present.position().line(), lines.size()) - 1;
    String line = lines.get(index);
    String value = DocumentVersion.rawText(present.value());
    int nameStart = Math.min(present.position().column(), line.length());
    int start = line.indexOf(value, SEPARATOR.indexIn(line, nameStart));
    if (start >= 0) {
      lines.set(
          index,
          line.substring(0, start)
              + DocumentVersion.rawText(previous.value())
              + line.substring(start + value.length()));
    }
  }
}
