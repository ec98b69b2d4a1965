package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Property names with wildcards, indexed by their segments. The index selects candidates, and
 * SmallRye Config decides whether they match. Thread-safe once it is filled.
 */
final class NamePatterns<T> {
  private static final long NODE_BYTES = 250;
  private static final int DEPTH_MAX = 16;

  /**
   * Matches a name segment that can be indexed: a wildcard, or plain or quoted text, with an
   * optional list index. Names with other segments are matched without the index.
   */
  private static final Pattern SEGMENT =
      Pattern.compile("(\\*|[^\"\\\\*\\[\\]]++|\"[^\"\\\\*\\[\\]]++\")(?:\\[(?:\\*|\\d++)])?");

  private record Added<V>(int position, String pattern, V value) {}

  private final class Node {
    final Map<String, Node> children = new HashMap<>();
    final List<Added<T>> ending = new ArrayList<>();
  }

  private final Node root = new Node();
  private final List<Added<T>> all = new ArrayList<>();

  void add(String pattern, T value) {
    Node node = root;
    for (String segment : segmentsOf(pattern).orElse(List.of())) {
      WorkMeter.hold(NODE_BYTES);
      node = node.children.computeIfAbsent(segment, first -> new Node());
    }
    Added<T> added = new Added<>(all.size(), pattern, value);
    node.ending.add(added);
    all.add(added);
  }

  /**
   * Returns up to {@link #DEPTH_MAX} segments of a name, without list indexes, or empty if a
   * segment does not match {@link #SEGMENT}.
   */
  private static Optional<List<String>> segmentsOf(String name) {
    List<String> segments = new ArrayList<>();
    for (String segment : PropertyName.segments(name)) {
      Matcher usual = SEGMENT.matcher(segment);
      if (!usual.matches()) {
        return Optional.empty();
      }
      if (segments.size() < DEPTH_MAX) {
        segments.add(usual.group(1));
      }
    }
    return Optional.of(segments);
  }

  /** Returns the values whose patterns match a name, in the order in which they were added. */
  List<T> matching(String name) {
    if (all.isEmpty()) {
      return List.of();
    }
    List<Added<T>> candidates = new ArrayList<>();
    segmentsOf(name)
        .filter(segments -> !name.contains("*"))
        .ifPresentOrElse(
            segments -> collect(root, segments, 0, candidates), () -> candidates.addAll(all));
    WorkMeter.spend((candidates.size() + 1L) * (NODE_BYTES + name.length()));
    return candidates.stream()
        .filter(one -> io.smallrye.config.PropertyName.equals(one.pattern, name))
        .sorted(Comparator.comparingInt(Added::position))
        .map(Added::value)
        .toList();
  }

  /**
   * Walks the tree of patterns along a property name's {@code segments}, from index {@code depth},
   * and adds the patterns that may match to {@code candidates}. Patterns with fewer segments than
   * the name are included, because a final wildcard matches several: {@code a.*} matches {@code
   * a.b.c}.
   */
  private void collect(Node node, List<String> segments, int depth, List<Added<T>> candidates) {
    if (node == null) {
      return;
    }
    WorkMeter.spend(DEPTH_MAX);
    candidates.addAll(node.ending);
    if (depth < segments.size()) {
      collect(node.children.get(segments.get(depth)), segments, depth + 1, candidates);
      collect(node.children.get("*"), segments, depth + 1, candidates);
    }
  }
}
