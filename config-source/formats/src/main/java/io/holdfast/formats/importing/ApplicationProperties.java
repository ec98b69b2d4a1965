package io.holdfast.formats.importing;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.JoinedLists;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.SpringSources;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Limits;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.TreeProperties;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Remedy;
import io.holdfast.formats.text.Remedy.Option;
import io.holdfast.formats.text.Warnings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Merges the sections (YAML documents) of an application's configuration file into one set of
 * properties, and converts the property names to store keys. The properties of a section for a
 * Spring profile get the prefix {@code %profile.}.
 */
final class ApplicationProperties {
  static final int PROFILES_MAX = 100;
  static final Remedy WHOLE = Option.DOCUMENT.to("store the file whole");

  /**
   * The maximum number of sections (YAML documents) in a Spring file. It bounds the cost of
   * merging, which compares each section with all properties before it.
   */
  private static final int SPRING_SECTIONS_MAX = 200;

  /** Matches a bracketed map key that contains a dot. */
  private static final Pattern DOTTED_MAP_KEY = Pattern.compile("\\[[^\\[\\].]*+\\.");

  /**
   * Matches a slash in a bracketed map key, as in {@code paths[/api]}. An export escapes such a
   * slash.
   */
  static final Pattern SLASH_IN_MAP_KEY = Pattern.compile("\\[[^\\[\\]/\\\\]*+/");

  private final NavigableMap<String, Entry> common = new TreeMap<>();
  private final Map<String, NavigableMap<String, Entry>> byProfile = new TreeMap<>();
  private final Limits copies = new Limits(0);

  private final Dialect dialect;

  private ApplicationProperties(Dialect dialect) {
    this.dialect = dialect;
  }

  /**
   * Merges a file's sections (YAML documents) into one map by property name. A later section wins,
   * and replaces a list as a whole.
   */
  static NavigableMap<String, Entry> merge(
      List<Section> sections, Dialect dialect, Warnings warnings) {
    if (dialect == Dialect.SPRING && sections.size() > SPRING_SECTIONS_MAX) {
      throw new InvalidFileException(
          Position.START, "more than " + SPRING_SECTIONS_MAX + " sections", WHOLE);
    }
    ApplicationProperties all = new ApplicationProperties(dialect);
    for (Section section : sections) {
      section.requireNoPlatform();
      Optional<Entry> condition = section.condition();
      if (condition.isPresent()) {
        all.addConditional(section, condition.get());
      } else {
        all.addCommon(all.propertiesOf(section));
      }
    }
    if (dialect == Dialect.SPRING) {
      all.noteOrderOfProfiles(warnings);
    }
    all.byProfile.forEach(
        (profile, entries) -> {
          Map<String, Entry> prefixed = new HashMap<>();
          for (Entry entry : entries.values()) {
            String name = ProfileNames.under(profile, entry.name());
            prefixed.put(name, entry.named(name));
          }
          override(all.common, prefixed, dialect);
        });
    return all.common;
  }

  private void noteOrderOfProfiles(Warnings warnings) {
    Map<String, Octets> values = new HashMap<>();
    byProfile.forEach(
        (profile, entries) ->
            entries.forEach(
                (name, entry) -> {
                  if (!profile.equals(ProfileExpression.DEFAULT)
                      && !values
                          .computeIfAbsent(dialect.visible(name), first -> entry.value())
                          .equals(entry.value())) {
                    warnings.add(
                        entry.position(),
                        "several profiles set this; if they are active together, the last active profile wins, not the last section");
                  }
                }));
  }

  private Map<String, Entry> propertiesOf(Section section) {
    if (dialect != Dialect.SPRING) {
      return section.entries();
    }
    Map<String, Entry> entries = new HashMap<>(section.entries());
    entries.keySet().removeIf(Section::isActivation);
    return entries;
  }

  /** Adds the {@code stronger} entries to {@code weaker}, and removes those that they override. */
  static void override(
      NavigableMap<String, Entry> weaker, Map<String, Entry> stronger, Dialect dialect) {
    giveWay(weaker, stronger, dialect);
    weaker.putAll(stronger);
  }

  private static void giveWay(
      NavigableMap<String, Entry> weaker, Map<String, Entry> stronger, Dialect dialect) {
    if (dialect == Dialect.SPRING) {
      SpringSources.giveWay(weaker, stronger, Entry::withValueOf);
    } else {
      WholeLists.removeElements(weaker, stronger.keySet());
      stronger.keySet().forEach(weaker::remove);
    }
  }

  private void addCommon(Map<String, Entry> entries) {
    override(common, entries, dialect);
    byProfile.values().forEach(earlier -> giveWay(earlier, entries, dialect));
  }

  private void addConditional(Section section, Entry condition) {
    List<String> profiles = dialect.layersOf(condition);
    if (profiles.isEmpty()) {
      throw new InvalidFileException(
          condition.position(),
          "no layer matches this profile condition (it has !, & or default)",
          Option.DOCUMENT.to("store the file whole, so that each application evaluates it"));
    }
    Map<String, Entry> entries = new HashMap<>(propertiesOf(section));
    entries.keySet().removeIf(Section::isCondition);
    for (String profile : profiles) {
      if (!profile.equals(profiles.get(0))) {
        entries.values().forEach(one -> copies.count(one.value().length(), one.position()));
      }
      override(byProfile.computeIfAbsent(profile, name -> new TreeMap<>()), entries, dialect);
      if (byProfile.size() > PROFILES_MAX) {
        throw new InvalidFileException(
            condition.position(), "more than " + PROFILES_MAX + " profiles", WHOLE);
      }
    }
  }

  /**
   * Converts the properties of a YAML or JSON file to store keys. For SmallRye Config, the
   * comma-separated form of a list gets no key, because it is derived from the elements on reading.
   */
  static Map<String, Octets> nestedKeys(Map<String, Entry> properties, Dialect dialect) {

    Set<String> derived = new HashSet<>();
    JoinedLists.ofScalars(properties.keySet())
        .forEach(
            (list, names) -> {
              List<String> values =
                  names.stream().map(name -> properties.get(name).value().toString()).toList();
              Entry whole = properties.get(list);
              if (whole != null && whole.value().toString().equals(TreeProperties.joined(values))) {
                derived.add(list);
              }
            });
    Map<String, Octets> keys = new LinkedHashMap<>();
    properties.forEach(
        (name, entry) -> {
          if (dialect == Dialect.SPRING) {
            keys.put(path(entry, !DOTTED_MAP_KEY.matcher(name).find()), entry.value());
          } else if (!derived.contains(name)) {
            keys.put(path(entry, true), entry.value());
          }
        });
    return keys;
  }

  static Map<String, Octets> flatKeys(Map<String, Entry> properties) {
    Map<String, Octets> keys = new LinkedHashMap<>();
    properties.forEach((name, entry) -> keys.put(path(entry, false), entry.value()));
    return keys;
  }

  /**
   * Returns a property's key without the application's key prefix, such as {@code db/host} for
   * {@code db.host} if {@code nested} is true.
   */
  static String path(Entry entry, boolean nested) {
    Optional<String> path = PropertyName.toPath(entry.name(), nested);
    if (path.isEmpty()) {
      throw new InvalidFileException(
          entry.position(),
          "no key can have this name (it is empty, or has \\/)",
          WHOLE,
          Option.NAMES.as("keys", "keep the names as written"));
    }
    return path.get();
  }
}
