package io.holdfast.formats.text;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the user should know about a file that was read. Each text is reported once. */
public final class Warnings {
  private final Map<String, Optional<Position>> first = new LinkedHashMap<>();
  private final Map<String, Integer> counts = new HashMap<>();

  public void add(String text) {
    first.putIfAbsent(text, Optional.empty());
  }

  public void add(Position position, String text) {
    first.putIfAbsent(text, Optional.of(position));
    counts.merge(text, 1, Integer::sum);
  }

  /** Adds what a second reading of the same file has found. */
  public void addNew(Warnings others) {
    others.first.forEach(first::putIfAbsent);
    others.counts.forEach(counts::putIfAbsent);
  }

  /** Each with the line of its first occurrence. */
  public List<String> lines() {
    return first.entrySet().stream()
        .map(one -> one.getValue().map(at -> place(at, one.getKey())).orElse("") + one.getKey())
        .toList();
  }

  private String place(Position position, String text) {
    int more = counts.get(text) - 1;
    return "line " + position.line() + (more > 0 ? " (and " + more + " more)" : "") + ": ";
  }
}
