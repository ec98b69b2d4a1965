package io.holdfast.formats.parse;

import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Turns the documents of a YAML or JSON file into properties, as SmallRye Config does. */
public final class TreeProperties {
  private final Limits limits;
  private final boolean spring;
  private final Map<String, Entry> entries = new LinkedHashMap<>();

  private TreeProperties(Limits limits, boolean spring) {
    this.limits = limits;
    this.spring = spring;
  }

  /**
   * One section for each document. The elements of a document that is a list are named {@code [0]}.
   * A file with a Spring profile section is a Spring file, whose dots separate segments.
   *
   * @param length the number of characters in the file
   */
  public static List<Section> of(List<Tree> documents, int length) {
    List<Section> sections = of(documents, new Limits(length), false);
    return Section.hasConditions(sections) ? dotted(documents, length) : sections;
  }

  /** The same for a file whose dots are known to separate segments, as in Spring Boot. */
  public static List<Section> dotted(List<Tree> documents, int length) {
    return of(documents, new Limits(length), true);
  }

  private static List<Section> of(List<Tree> documents, Limits limits, boolean spring) {
    List<Section> sections = new ArrayList<>();
    for (Tree document : documents) {
      TreeProperties properties = new TreeProperties(limits, spring);
      properties.add("", document, document.position());
      sections.add(new Section(properties.entries));
    }
    return sections;
  }

  /** The comma-separated form of a list, for code that looks it up as one value. */
  public static String joined(List<String> elements) {
    return elements.stream()
        .map(element -> element.replace("\\", "\\\\").replace(",", "\\,"))
        .collect(Collectors.joining(","));
  }

  private void add(String name, Tree tree, Position position) {
    limits.count(name.length(), position);
    if (tree instanceof Tree.Mapping mapping) {
      for (Tree.Member member : mapping.members()) {
        boolean quoted = member.name().contains(".") && (!spring || member.name().startsWith("["));
        String segment = quoted ? '"' + member.name() + '"' : member.name();
        add(child(name, segment), member.value(), member.position());
      }
    } else if (tree instanceof Tree.Sequence list) {
      addList(name, list.elements(), position);
    } else if (tree instanceof Tree.Scalar scalar) {
      put(new Entry(name, scalar.value(), position, scalar.quoted()));
    }
  }

  private void addList(String name, List<Tree> elements, Position position) {
    if (elements.stream().allMatch(one -> one instanceof Tree.Scalar || one instanceof Tree.Null)) {
      List<String> values =
          elements.stream()
              .filter(Tree.Scalar.class::isInstance)
              .map(element -> ((Tree.Scalar) element).value().toString())
              .toList();
      put(new Entry(name, Octets.utf8(joined(values)), position));
    }
    for (int index = 0; index < elements.size(); index++) {
      Tree element = elements.get(index);
      add(name + "[" + index + "]", element, element.position());
    }
  }

  private static String child(String parent, String segment) {
    return parent.isEmpty() || segment.isEmpty() ? parent + segment : parent + "." + segment;
  }

  private void put(Entry entry) {
    if (!entry.name().isEmpty()) {
      entries.put(entry.name(), entry);
    }
  }
}
