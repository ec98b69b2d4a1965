package io.holdfast.formats.keys;

import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Limits;
import io.holdfast.formats.parse.PropertiesParser;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Warnings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The properties that Spring Boot's loaders find in a file. */
final class SpringSections {
  /**
   * The properties that activate a YAML document, such as {@code
   * spring.config.activate.on-profile}, by their normalized names.
   */
  private static final Map<String, String> CONDITIONS =
      Stream.of(Section.ON_PROFILE, Section.PLATFORM)
          .collect(Collectors.toMap(SpringNames::uniform, name -> name));

  private SpringSections() {}

  static List<Section> ofProperties(String text, Warnings warnings) {
    return PropertiesParser.parseAsSpring(text, warnings).stream()
        .map(section -> relaxed(section.entries().values(), warnings))
        .toList();
  }

  static List<Section> ofTrees(List<Tree> documents, int length, Warnings warnings) {
    Limits limits = new Limits(length);
    List<Section> sections = new ArrayList<>();
    for (Tree document : documents) {
      Map<String, Entry> entries = new LinkedHashMap<>();
      flatten("", document, document.position(), entries, limits, warnings);
      sections.add(relaxed(entries.values(), warnings));
    }
    return sections;
  }

  /**
   * Flattens a tree into entries. Null and an empty list become empty values; an empty mapping
   * gives nothing, as in Boot 3.
   */
  private static void flatten(
      String name,
      Tree tree,
      Position position,
      Map<String, Entry> entries,
      Limits limits,
      Warnings warnings) {
    limits.count(name.length(), position);
    if (tree instanceof Tree.Mapping mapping) {
      for (Tree.Member member : mapping.members()) {
        if (member.name().equals("0") || member.name().equals("[0]")) {
          warnings.add(
              member.position(),
              "a map with the key 0 replaces that of a weaker layer as a whole, like a list");
        }
        flatten(
            SpringNames.child(name, member.name()),
            member.value(),
            member.position(),
            entries,
            limits,
            warnings);
      }
    } else if (tree instanceof Tree.Sequence list && !list.elements().isEmpty()) {
      for (int index = 0; index < list.elements().size(); index++) {
        Tree element = list.elements().get(index);
        flatten(name + "[" + index + "]", element, element.position(), entries, limits, warnings);
      }
    } else if (!name.isEmpty()) {
      entries.put(
          name,
          tree instanceof Tree.Scalar scalar
              ? new Entry(name, scalar.value(), position, scalar.quoted())
              : new Entry(name, Octets.EMPTY, position));
    }
  }

  /**
   * Applies relaxed binding to one section. Activation properties such as {@code on-profile} get
   * their canonical names, and all spellings of a property get the value of the one that wins.
   */
  private static Section relaxed(Collection<Entry> written, Warnings warnings) {
    Map<String, Entry> winners = new HashMap<>();
    for (Entry entry : written) {
      winners.merge(
          SpringNames.visible(entry.name()),
          entry,
          (first, later) -> SpringNames.isCanonical(later.name()) ? later : first);
    }
    Map<String, Entry> entries = new LinkedHashMap<>();
    for (Entry entry : written) {
      String uniform = SpringNames.uniform(entry.name());
      String list = ListNames.root(uniform);
      String name =
          CONDITIONS.containsKey(list)
              ? CONDITIONS.get(list) + uniform.substring(list.length())
              : entry.name();
      Entry winner = winners.get(SpringNames.visible(entry.name()));
      if (winner.value().equals(entry.value())
          || SpringSources.areDistinct(winner.name(), entry.name())) {
        winner = entry;
      } else {
        warnings.add(
            entry.position(),
            "another spelling of this name has another value, and wins; remove one of the two");
      }
      entries.put(name, winner.name().equals(name) ? winner : winner.named(name));
    }
    return new Section(entries);
  }
}
