package io.holdfast.formats.exporting;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.parse.Tree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Writes properties as the nested YAML that Spring Boot reads back. */
final class SpringYaml {
  private final SortedMap<String, SpringYaml> members = new TreeMap<>();
  private Optional<String> value = Optional.empty();

  private SpringYaml() {}

  static String write(Map<String, String> properties) {
    SpringYaml root = new SpringYaml();
    properties.forEach(
        (name, value) -> {
          List<String> elements = SpringNames.elements(name);
          boolean nests =
              elements.size() < Tree.DEPTH_MAX
                  && elements.stream().reduce("", SpringNames::child).equals(name);
          SpringYaml node = root;
          for (String element : nests ? elements : List.of(name)) {
            node = node.members.computeIfAbsent(element, any -> new SpringYaml());
          }
          node.value = Optional.of(value);
        });
    return Writers.yaml(root.mapping(), true);
  }

  private Map<String, Object> mapping() {
    Map<String, Object> mapping = new LinkedHashMap<>();
    members.forEach((name, member) -> member.addTo(mapping, name));
    return mapping;
  }

  /** The members of a name that has a value of its own stand beside it, with longer names. */
  private void addTo(Map<String, Object> parent, String name) {
    parent.put(name, plain());
    if (value.isPresent()) {
      members.forEach((own, member) -> member.addTo(parent, SpringNames.child(name, own)));
    }
  }

  private Object plain() {
    if (value.isPresent()) {
      return NestedProperties.typed(value.get());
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
