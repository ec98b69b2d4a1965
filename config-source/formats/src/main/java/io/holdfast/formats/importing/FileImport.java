package io.holdfast.formats.importing;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.Position;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One location in Spring Boot's property {@code spring.config.import}.
 *
 * @param location the location without the prefix {@code optional:}
 */
public record FileImport(String location, boolean optional, Position position) {
  private static final String PROPERTY = "spring.config.import";
  private static final String OPTIONAL = "optional:";
  private static final Pattern ABSOLUTE = Pattern.compile("/|[a-zA-Z][a-zA-Z0-9*]*:");

  /** Returns the imports of a section, lowest precedence first. */
  public static List<FileImport> in(Section section) {
    return section.entries().values().stream()
        .filter(FileImport::isImport)
        .flatMap(
            entry ->
                Stream.of(entry.value().toString().split("[,;]", -1))
                    .map(String::strip)
                    .filter(text -> !text.isEmpty())
                    .map(text -> of(text, entry.position())))
        .toList();
  }

  private static FileImport of(String text, Position position) {
    boolean optional = text.startsWith(OPTIONAL);
    return new FileImport(text.substring(optional ? OPTIONAL.length() : 0), optional, position);
  }

  private static boolean isImport(Entry entry) {
    return entry.name().startsWith(PROPERTY) && ListNames.root(entry.name()).equals(PROPERTY);
  }

  /** Removes the property from a section if it lists only files, whose properties replace it. */
  static Section removeFrom(Section section) {
    List<FileImport> all = in(section);
    if (all.isEmpty() || !all.stream().allMatch(FileImport::isRelative)) {
      return section;
    }
    Map<String, Entry> entries = new LinkedHashMap<>(section.entries());
    entries.values().removeIf(FileImport::isImport);
    return new Section(entries);
  }

  /** Returns whether Spring resolves the location against the folder of the importing file. */
  public boolean isRelative() {
    return !ABSOLUTE.matcher(location).lookingAt();
  }
}
