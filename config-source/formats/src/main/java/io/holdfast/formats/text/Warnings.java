package io.holdfast.formats.text;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the user should know about a file that was read. Each text is reported once. */
public final class Warnings {
  private final Map<Message, Optional<Position>> first = new LinkedHashMap<>();
  private final Map<Message, Integer> counts = new HashMap<>();

  public void add(String text, Remedy... remedies) {
    first.putIfAbsent(new Message(text, remedies), Optional.empty());
  }

  public void add(Position position, String text, Remedy... remedies) {
    Message message = new Message(text, remedies);
    first.putIfAbsent(message, Optional.of(position));
    counts.merge(message, 1, Integer::sum);
  }

  /**
   * Adds the warnings from parsing the same file a second time, without counting any warning twice.
   */
  public void addNew(Warnings others) {
    others.first.forEach(first::putIfAbsent);
    others.counts.forEach(counts::putIfAbsent);
  }

  /** Returns the warnings, each with the line of its first occurrence. */
  public List<Message> messages() {
    return first.entrySet().stream()
        .map(
            one -> one.getKey().after(one.getValue().map(at -> place(at, one.getKey())).orElse("")))
        .toList();
  }

  /** Where each of the {@link #messages} first occurs, in their order. */
  public List<Optional<Position>> positions() {
    return List.copyOf(first.values());
  }

  /** The texts of the {@link #messages}. */
  public List<String> lines() {
    return messages().stream().map(Message::text).toList();
  }

  private String place(Position position, Message message) {
    int more = counts.get(message) - 1;
    return "line " + position.line() + (more > 0 ? " (and " + more + " more)" : "") + ": ";
  }
}
