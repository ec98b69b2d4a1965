package io.holdfast.formats.exporting;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Writes properties as the nested YAML or JSON that Spring Boot reads back. */
public final class SpringYaml {
  private final Map<String, SpringYaml> members;
  private Optional<Object> value = Optional.empty();

  private SpringYaml(boolean sorted) {
    members = sorted ? new TreeMap<>() : new LinkedHashMap<>();
  }

  /** Writes properties as YAML, with the members of each mapping sorted. */
  static String write(Map<String, String> properties) {
    Map<String, Object> typed = new HashMap<>();
    properties.forEach((name, value) -> typed.put(name, Writers.typed(value)));
    return Writers.yaml(nest(typed, true), true);
  }

  /** Writes properties in their given order. The values are strings, numbers and booleans. */
  public static String writeInOrder(Map<String, Object> properties, Syntax syntax) {
    Map<String, Object> tree = nest(properties, false);
    return syntax == Syntax.YAML ? Writers.yaml(tree, true) : Writers.tree(tree, syntax);
  }

  private static Map<String, Object> nest(Map<String, Object> properties, boolean sorted) {
    SpringYaml root = new SpringYaml(sorted);
    properties.forEach(
        (name, value) -> {
          List<String> elements = SpringNames.elements(name);
          boolean nests =
              elements.size() < Tree.DEPTH_MAX
                  && elements.stream().reduce("", SpringNames::child).equals(name);
          SpringYaml node = root;
          int depth = 0;
          for (String element : nests ? elements : List.of(name)) {
            if (!node.members.containsKey(element)) {
              Writers.holdNode(depth, node.members.isEmpty());
            }
            depth++;
            node = node.members.computeIfAbsent(element, any -> new SpringYaml(sorted));
          }
          node.value = Optional.of(value);
        });
    return root.mapping();
  }

  private Map<String, Object> mapping() {
    Map<String, Object> mapping = new LinkedHashMap<>();
    members.forEach((name, member) -> member.addTo(mapping, name));
    return mapping;
  }

  /**
   * Adds this node to its parent's mapping. YAML cannot nest members under a value, so with {@code
   * a=1} and {@code a.b=2}, the member is written beside it as {@code a.b}.
   */
  private void addTo(Map<String, Object> parent, String name) {
    parent.put(name, plain());
    if (value.isPresent()) {
      members.forEach((own, member) -> member.addTo(parent, SpringNames.child(name, own)));
    }
  }

  private Object plain() {
    if (value.isPresent()) {
      return value.get();
    }
    List<SpringYaml> elements =
        IntStream.range(0, members.size())
            .mapToObj(index -> members.get("[" + index + "]"))
            .toList();
    return elements.stream()
            .allMatch(one -> one != null && (one.value.isEmpty() || one.members.isEmpty()))
        ? elements.stream().map(SpringYaml::plain).toList()
        : mapping();
  }
}
