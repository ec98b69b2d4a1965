package io.holdfast.config.core.schema;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Collects the checks that the store cannot make, each with its reason. Not thread-safe. */
public final class Unchecked {
  private static final int NAMES_MAX = 10;

  /** The properties for each check and reason. */
  private final Map<List<String>, SortedSet<String>> found =
      new TreeMap<>((one, other) -> one.toString().compareTo(other.toString()));

  public Unchecked() {}

  public Unchecked(Unchecked other) {
    other.found.forEach((check, names) -> found.put(check, new TreeSet<>(names)));
  }

  public void add(String check, String reason) {
    found.computeIfAbsent(List.of(check, reason), first -> new TreeSet<>());
  }

  /** The property follows {@code check} in the text. */
  public void add(String check, String property, String reason) {
    found.computeIfAbsent(List.of(check, reason), first -> new TreeSet<>()).add(property);
  }

  /** One for each check and reason. */
  public List<String> lines() {
    return found.entrySet().stream()
        .map(one -> one.getKey().get(0) + names(one.getValue()) + ": " + one.getKey().get(1))
        .toList();
  }

  private static String names(SortedSet<String> names) {
    if (names.isEmpty()) {
      return "";
    }
    String more = names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more" : "";
    return names.stream().limit(NAMES_MAX).collect(Collectors.joining(", ", " ", more));
  }
}
