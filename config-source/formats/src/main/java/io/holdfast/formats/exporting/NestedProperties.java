package io.holdfast.formats.exporting;

import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.parse.TreeProperties;
import io.holdfast.formats.text.Warnings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes properties as nested YAML or JSON with real lists, which SmallRye Config reads back. */
final class NestedProperties {
  private static final Pattern INDEX = Pattern.compile("\\[(0|[1-9]\\d{0,8})]");
  private static final int GAPS_MAX = 16;

  private final SortedMap<String, NestedProperties> members = new TreeMap<>();
  private final NavigableMap<Integer, NestedProperties> elements = new TreeMap<>();
  private Optional<String> value = Optional.empty();

  private NestedProperties() {}

  static String write(SortedMap<String, String> properties, Syntax syntax) {
    NestedProperties root = new NestedProperties();
    properties.forEach((name, value) -> root.find(name).value = Optional.of(value));
    String text = Writers.tree(root.mapping(syntax), syntax);
    Map<String, Entry> read = new HashMap<>();
    syntax.sections(text, new Warnings()).forEach(section -> read.putAll(section.entries()));
    properties.forEach(
        (name, value) -> {
          if (!read.containsKey(name) || !read.get(name).value().toString().equals(value)) {
            throw cannotNest(name);
          }
        });
    return text;
  }

  private static IllegalArgumentException cannotNest(String name) {
    return new IllegalArgumentException(
        "the property " + name + " cannot be written in nested form; use --format properties");
  }

  private NestedProperties find(String name) {
    NestedProperties node = this;
    int depth = 0;
    for (String segment : PropertyName.segments(name)) {
      int end = startOfIndexes(segment);
      node = child(node.members, segment.substring(0, end), depth++);
      for (Matcher index = INDEX.matcher(segment.substring(end)); index.find(); depth++) {
        node = child(node.elements, Integer.valueOf(index.group(1)), depth);
      }
    }
    if (depth >= Tree.DEPTH_MAX) {
      throw cannotNest(name);
    }
    return node;
  }

  private static <K> NestedProperties child(Map<K, NestedProperties> children, K name, int depth) {
    if (!children.containsKey(name)) {
      Writers.holdNode(depth, children.isEmpty());
    }
    return children.computeIfAbsent(name, any -> new NestedProperties());
  }

  private static int startOfIndexes(String segment) {
    int end = segment.length();
    int bracket = segment.lastIndexOf('[');
    while (bracket > 0 && INDEX.matcher(segment).region(bracket, end).matches()) {
      end = bracket;
      bracket = segment.lastIndexOf('[', end - 1);
    }
    return end;
  }

  private Map<String, Object> mapping(Syntax syntax) {
    Map<String, Object> mapping = new LinkedHashMap<>();
    members.forEach((name, member) -> member.addTo(mapping, name, syntax));
    return mapping;
  }

  /**
   * Adds this node to its parent's mapping. Elements that cannot form a list, as when many indexes
   * are missing, are written as separate members such as {@code a[2]}.
   */
  private void addTo(Map<String, Object> parent, String segment, Syntax syntax) {
    boolean isList = isList();
    if (value.isPresent() || !members.isEmpty() || isList) {
      boolean quoted = segment.startsWith("\"") && segment.endsWith("\"") && segment.contains(".");
      parent.put(quoted ? segment.substring(1, segment.length() - 1) : segment, plain(syntax));
    }
    if (!isList) {
      elements.forEach((index, one) -> one.addTo(parent, segment + "[" + index + "]", syntax));
    }
  }

  private boolean isList() {
    if (elements.isEmpty()
        || elements.lastKey() >= elements.size() + GAPS_MAX
        || !elements.values().stream().allMatch(one -> one.elements.isEmpty() || one.isList())) {
      return false;
    }
    if (!elements.values().stream()
        .allMatch(one -> one.members.isEmpty() && one.elements.isEmpty())) {
      return value.isEmpty();
    }
    // From the YAML list "a: [x, y]", SmallRye Config derives a[0]=x, a[1]=y and also a=x,y. So if
    // "a" has a value beside its elements, they can be written as a list only if that value equals
    // the comma-separated elements.
    String joined =
        TreeProperties.joined(
            elements.values().stream().map(one -> one.value.orElseThrow()).toList());
    return value.map(joined::equals).orElse(elements.containsKey(0));
  }

  private List<Object> list(Syntax syntax) {
    List<Object> list = new ArrayList<>(Collections.nCopies(elements.lastKey() + 1, null));
    elements.forEach((index, element) -> list.set(index, element.plain(syntax)));
    return list;
  }

  /**
   * Converts this node of the property tree to nested maps, lists and scalars. A property can have
   * both a value and nested properties, as with {@code a=1} and {@code a.b=2}. Its own value is
   * then written under the map key {@code ~} (null) in YAML, or the empty key in JSON.
   */
  private Object plain(Syntax syntax) {
    Optional<Object> own = isList() ? Optional.of(list(syntax)) : value.map(Writers::typed);
    if (members.isEmpty()) {
      return own.orElseThrow();
    }
    Map<String, Object> mapping = new LinkedHashMap<>();
    own.ifPresent(one -> mapping.put(syntax == Syntax.YAML ? null : "", one));
    mapping.putAll(mapping(syntax));
    return mapping;
  }
}
