package io.holdfast.formats.importing;

import io.holdfast.formats.exporting.TypeComments;
import io.holdfast.formats.exporting.Writers;
import io.holdfast.formats.importing.FileKeys.Kind;
import io.holdfast.formats.importing.ImportOptions.Names;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.SpecifiedNames;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Remedy.Option;
import io.holdfast.formats.text.Warnings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Converts a properties file to store keys. Dots in names are kept. A slash separates the segments
 * of a key in an export of keys ({@code mail/host}), but is part of the property name in an
 * application's configuration file ({@code paths./api}).
 */
final class PropertiesFile {
  private static final Pattern SEGMENT_WITH_SLASH = Pattern.compile("[^./]\\./");

  private PropertiesFile() {}

  static FileKeys read(
      String text,
      List<Section> sections,
      Dialect dialect,
      ImportOptions options,
      Warnings warnings) {
    Map<String, Octets> keys = new HashMap<>();
    if (options.hasNames(Names.KEYS)) {
      sections.forEach(
          one -> one.entries().forEach((name, entry) -> keys.put(name, entry.value())));
      return FileKeys.of("properties with keys as written", Kind.KEYS, keys);
    }
    Map<String, Entry> properties = ApplicationProperties.merge(sections, dialect, warnings);
    boolean given = options.hasNames(Names.PROPERTIES);
    boolean exported = !given && isAsExported(text, properties);
    boolean hasFolders = false;
    for (Entry entry : properties.values()) {
      boolean isName =
          given
              || (dialect == Dialect.SPRING
                  && ApplicationProperties.SLASH_IN_MAP_KEY.matcher(entry.name()).find());
      if (!isName && isKey(entry.name(), exported)) {
        hasFolders = true;
        keys.put(entry.name(), entry.value());
        continue;
      }
      String path = ApplicationProperties.path(entry, false);
      keys.put(path, entry.value());
      if (!isName && !path.equals(entry.name())) {
        warnings.add(
            entry.position(),
            "a slash is kept as part of the property's name",
            Option.NAMES.as("keys", "make it a folder"));
      }
    }
    if (hasFolders) {
      return FileKeys.of(
          "properties whose slashes separate folders",
          exported ? Kind.FLAT_EXPORT : Kind.FLAT,
          keys,
          Option.NAMES.as("properties", "keep them in the names"));
    }
    return FileKeys.of("properties", exported ? Kind.FLAT : Kind.PROPERTIES, keys);
  }

  private static boolean isKey(String name, boolean exported) {
    if (PropertyName.of(name).equals(Optional.of(name))
        || SpecifiedNames.of(name).equals(Optional.of(name))) {
      return false;
    }
    if (name.endsWith("/")) {
      return exported;
    }
    int dot = name.indexOf('.');
    return dot < 0
        || name.indexOf('/') < dot
        || (exported && !SEGMENT_WITH_SLASH.matcher(name).find());
  }

  private static boolean isAsExported(String text, Map<String, Entry> properties) {
    SortedMap<String, String> values = new TreeMap<>();
    properties.forEach((name, entry) -> values.put(name, entry.value().toString()));
    return Writers.properties(values)
        .lines()
        .toList()
        .equals(text.lines().dropWhile(TypeComments::isOne).toList());
  }
}
