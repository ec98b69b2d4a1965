package io.holdfast.server.configuration.change.restore;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Warnings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** One version of a configuration document: its text, and the properties parsed from it. */
record DocumentVersion(Octets bytes, Map<Property, List<Entry>> properties) {
  /**
   * Identifies a property, or a whole list, in a document. {@code condition} is the profile
   * expression of the section that sets it, and is empty if there is none.
   */
  record Property(String condition, String name) {}

  /** Parses a document. Returns empty if the text is invalid, or is a single value. */
  static Optional<DocumentVersion> parse(StoredDocument document, Dialect dialect, Octets bytes) {
    if (bytes.length() == 0) {
      return Optional.of(new DocumentVersion(bytes, Map.of()));
    }
    try {
      return document
          .parse(document.text(bytes).text(), new Warnings(), dialect)
          .map(sections -> new DocumentVersion(bytes, propertiesOf(document, sections)));
    } catch (InvalidFileException invalid) {
      return Optional.empty();
    }
  }

  private static Map<Property, List<Entry>> propertiesOf(
      StoredDocument document, List<Section> sections) {
    Map<Property, List<Entry>> found = new LinkedHashMap<>();
    for (Section section : sections) {
      String condition = section.condition().map(one -> one.value().toString()).orElse("");
      for (Entry entry : section.entries().values()) {
        if (!Section.isCondition(entry.name())) {
          String name = ListNames.root(document.name(entry.name()).orElse(entry.name()));
          found.computeIfAbsent(new Property(condition, name), any -> new ArrayList<>()).add(entry);
        }
      }
    }
    return found;
  }

  List<Entry> entriesOf(Property property) {
    return properties.getOrDefault(property, List.of());
  }

  private List<Map.Entry<String, Octets>> valuesOf(Property property) {
    return entriesOf(property).stream().map(one -> Map.entry(one.name(), one.value())).toList();
  }

  Set<Property> differencesFrom(DocumentVersion other) {
    return Sets.union(properties.keySet(), other.properties.keySet()).stream()
        .filter(one -> !valuesOf(one).equals(other.valuesOf(one)))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Returns the indexes of the lines on which these properties start. */
  Set<Integer> linesOf(Set<Property> some) {
    return some.stream()
        .flatMap(one -> entriesOf(one).stream())
        .map(entry -> entry.position().line() - 1)
        .collect(Collectors.toSet());
  }

  /** Returns the lines with one character for each byte, so that an edit keeps the encoding. */
  List<String> lines() {
    return Splitter.onPattern("\r?\n").splitToList(rawText(bytes));
  }

  /** Joins lines with the line break that this text uses. */
  Octets join(List<String> lines) {
    String lineBreak = rawText(bytes).contains("\r\n") ? "\r\n" : "\n";
    return Octets.of(String.join(lineBreak, lines).getBytes(StandardCharsets.ISO_8859_1));
  }

  static String rawText(Octets bytes) {
    return new String(bytes.toByteArray(), StandardCharsets.ISO_8859_1);
  }
}
