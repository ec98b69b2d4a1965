package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.schema.BoundNames;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The property names of a Spring schema, which may have wildcards, in a tree of their segments.
 * Thread-safe once it is filled.
 */
final class SpringPatterns<T> {
  private static final long NODE_BYTES = 250;
  private static final long NODE_STEPS = 20;

  private final Map<String, SpringPatterns<T>> children = new HashMap<>(0);
  private final List<T> ending = new ArrayList<>(0);

  void add(String pattern, T value) {
    SpringPatterns<T> node = this;
    for (String element : BoundNames.pattern(pattern)) {
      node =
          node.children.computeIfAbsent(
              element,
              first -> {
                WorkMeter.hold(NODE_BYTES + element.length());
                return new SpringPatterns<>();
              });
    }
    node.ending.add(value);
  }

  List<T> matching(List<String> elements) {
    List<T> found = new ArrayList<>(1);
    collect(elements, 0, found);
    return found;
  }

  private void collect(List<String> elements, int depth, List<T> found) {
    WorkMeter.spend(NODE_STEPS + ending.size());
    if (depth == elements.size()) {
      found.addAll(ending);
      return;
    }
    for (String pattern : BoundNames.patternsOf(elements.get(depth))) {
      SpringPatterns<T> child = children.get(pattern);
      if (child != null) {
        child.collect(
            elements, pattern.equals(BoundNames.KEYS) ? elements.size() : depth + 1, found);
      }
    }
  }
}
