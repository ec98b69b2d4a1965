package io.holdfast.formats.importing;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.DialectSigns;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.SpecifiedNames;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.SpringSources;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Merges the configuration files of one application into one key for each property. The keys are
 * grouped into layers: one for each profile, and a base layer, named by the empty string, for all
 * profiles.
 */
public final class ApplicationFiles {
  /**
   * The file extensions in Spring's order, lowest priority first. SmallRye ranks properties and
   * YAML differently.
   */
  private static final List<String> SPRING_ORDER = List.of("json", "yaml", "yml", "properties");

  private static final List<String> QUARKUS_ORDER = List.of("json", "properties", "yml", "yaml");

  /**
   * The value of one property for one profile, and the file that it comes from.
   *
   * @param path the key without the profile's key prefix, as the file spells it
   * @param text whether the value is a string, even if it looks like a number or a boolean
   */
  public record Setting(String path, Octets value, ApplicationFile.Source file, boolean text) {
    Setting withValueOf(Setting other) {
      return new Setting(path, other.value, other.file, other.text);
    }
  }

  private final SortedMap<String, NavigableMap<String, Setting>> layers = new TreeMap<>();
  private final SortedMap<String, ApplicationFile> documents = new TreeMap<>();
  private final List<ApplicationFile> weakestFirst;
  private final Dialect dialect;
  private final List<String> notes = new ArrayList<>();
  private final Set<List<String>> reportedPairs = new HashSet<>();

  /**
   * Merges an application's configuration files, which must all have been parsed by the rules of
   * the same framework; see {@link ApplicationFile#inOneDialect}.
   *
   * @param shared files that all applications share and that can win over these, each with a test
   *     for the names of the properties to take from it
   * @throws IllegalArgumentException if the merged result cannot be represented as keys
   */
  public ApplicationFiles(
      List<ApplicationFile> files, Map<ApplicationFile, Predicate<String>> shared) {
    dialect = files.isEmpty() ? Dialect.SMALLRYE : files.get(0).dialect();
    boolean spring = files.stream().anyMatch(ApplicationFile::isSpring);
    List<String> extensions = spring ? SPRING_ORDER : QUARKUS_ORDER;
    weakestFirst = new ArrayList<>(shared.keySet());
    weakestFirst.addAll(files);
    weakestFirst.sort(
        Comparator.comparing((ApplicationFile file) -> file.source().namedProfile())
            .thenComparingInt(file -> file.source().rank())
            .thenComparingInt(file -> extensions.indexOf(extension(file.source().path()))));
    for (ApplicationFile file : weakestFirst) {
      if (shared.containsKey(file)) {
        addKeys(file, shared.get(file));
      } else {
        addFile(file);
      }
    }
    if (spring) {
      noteSectionsOverFiles();
    }
    if (!files.stream().allMatch(ApplicationFile::isDialectKnown)) {
      noteSpellings();
    }
  }

  /**
   * Warns if a property is set both in a profile's own file, such as {@code application-prod.yaml},
   * and in another profile's section of {@code application.yaml}. With both profiles active, Spring
   * lets the profile's file win, but in the store the last active profile wins.
   */
  private void noteSectionsOverFiles() {
    Map<String, List<Setting>> ofFiles = new HashMap<>();
    SortedMap<String, NavigableMap<String, Setting>> profiles = new TreeMap<>(layers);
    profiles.keySet().removeAll(Set.of("", ProfileExpression.DEFAULT));
    profiles
        .values()
        .forEach(
            layer ->
                layer.forEach(
                    (name, setting) -> {
                      if (!setting.file().profile().isEmpty()) {
                        ofFiles
                            .computeIfAbsent(dialect.visible(name), first -> new ArrayList<>())
                            .add(setting);
                      }
                    }));
    profiles.forEach(
        (profile, layer) ->
            layer.forEach(
                (name, section) -> {
                  for (Setting other : ofFiles.getOrDefault(dialect.visible(name), List.of())) {
                    if (section.file().profile().isEmpty()
                        && !other.value().equals(section.value())
                        && reportedPairs.add(List.of(other.file().path(), section.file().path()))) {
                      notes.add(
                          ("%s and the %s section of %s both set %s; if both apply, the last active profile wins,"
                                  + " while in Spring the profile's file does")
                              .formatted(
                                  other.file().path(), profile, section.file().path(), name));
                    }
                  }
                }));
  }

  private void noteSpellings() {
    Map<String, String> spellings = new HashMap<>();
    for (Map<String, Setting> layer : layers.values()) {
      for (String name : layer.keySet()) {
        String other = spellings.putIfAbsent(SpringNames.visible(name), name);
        if (other != null && !other.equals(name)) {
          notes.add(
              "%s and %s are one property in Spring Boot, and two in SmallRye Config; %s"
                  .formatted(other, name, DialectSigns.REMEDY));
          return;
        }
      }
    }
  }

  private void addFile(ApplicationFile file) {
    for (ApplicationFile part : file.withImported()) {
      part.warnings().forEach(text -> notes.add(part.source().path() + ": " + text));
    }
    if (file.isDocument()) {
      addDocument(file);
    } else {
      file.keys().forEach((profile, keys) -> add(profile, settings(file, profile), file.source()));
    }
  }

  private void addKeys(ApplicationFile file, Predicate<String> names) {
    for (String profile : file.keys().keySet()) {
      Map<String, Setting> some = settings(file, profile);
      some.keySet().removeIf(names.negate());
      if (!some.isEmpty()) {
        add(profile, some, file.source());
      }
    }
  }

  private static String extension(String path) {
    return path.substring(path.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
  }

  private static Map<String, Setting> settings(ApplicationFile file, String profile) {
    Map<String, Setting> settings = new HashMap<>();
    file.keys()
        .get(profile)
        .forEach(
            (path, value) -> {
              String name = PropertyName.of(path).orElseThrow();
              // Two keys of one file can give the same MicroProfile property, such as a/mp-rest/url
              // and
              // a.mp-rest.url. Keep the one with slashes, because in the store it defines both
              // names.
              settings.merge(
                  name,
                  new Setting(path, value, file.source(), file.isText(profile, name)),
                  (one, other) -> SpecifiedNames.isOne(one.path()) ? one : other);
            });
    // These have no effect in the store, and may hold the application's password.
    settings.keySet().removeIf(LocalProperties::isSettingAsWritten);
    return settings;
  }

  private void add(String profile, Map<String, Setting> stronger, ApplicationFile.Source file) {
    NavigableMap<String, Setting> layer = layers.computeIfAbsent(profile, any -> new TreeMap<>());
    // Remove the properties that the new, higher-priority file overrides. Its settings without a
    // profile override those of earlier files under every profile; its settings for a profile
    // override only those of that profile.
    for (NavigableMap<String, Setting> weaker :
        profile.isEmpty() ? layers.values() : List.of(layer)) {
      if (!weaker.isEmpty()) {
        stronger.forEach((name, setting) -> noteOverride(name, weaker.remove(name), setting));
        if (dialect == Dialect.SPRING) {
          giveWay(weaker, stronger);
        } else {
          WholeLists.removeElements(weaker, stronger.keySet());
          WholeLists.indexed(stronger.keySet()).forEach(weaker::remove);
        }
      }
    }
    layer.putAll(stronger);
    ApplicationFile document = documents.get(profile);
    if (document != null && dialect != Dialect.SPRING) {
      // This profile also has a file that is stored whole under one key. If both files set the same
      // list, a key such as hosts[0] would replace only one element of the stored file's list, not
      // the entire list. Refuse that combination.
      Set<String> units = document.units();
      for (String list : WholeLists.indexed(stronger.keySet())) {
        if (units.contains(list)) {
          throw inexpressible(document, file, "both set the list " + list);
        }
      }
    }
  }

  /**
   * Removes from {@code weaker} the lower-priority settings that those in {@code stronger} override
   * by Spring's rules. Both maps are keyed by property name. A higher-priority {@code port} also
   * overrides a lower-priority {@code %prod.port}.
   */
  private static void giveWay(Map<String, Setting> weaker, Map<String, Setting> stronger) {
    Map<String, Setting> everywhere = new HashMap<>(stronger);
    weaker.keySet().stream()
        .map(name -> name.substring(0, ProfileNames.length(name)))
        .distinct()
        .forEach(
            mark ->
                stronger.forEach((name, setting) -> everywhere.putIfAbsent(mark + name, setting)));
    SpringSources.giveWay(weaker, everywhere, Setting::withValueOf);
  }

  private void noteOverride(String name, Setting loser, Setting winner) {
    if (loser != null
        && !loser.value().equals(winner.value())
        && loser.file().profile().equals(winner.file().profile())
        && reportedPairs.add(List.of(winner.file().path(), loser.file().path()))) {
      notes.add(
          "%s wins over %s where both set a property, such as %s"
              .formatted(winner.file().path(), loser.file().path(), name));
    }
  }

  private void addDocument(ApplicationFile file) {
    String profile = file.source().profile();
    ApplicationFile other = documents.put(profile, file);
    if (other != null) {
      throw inexpressible(file, other.source(), "both have such expressions");
    }
    // This file is stored whole under one key, whereas lower-priority files become one key per
    // property. In the store, a property's own key always overrides a stored file, which would
    // reverse the priorities. So refuse this file if a lower-priority one sets the same property.
    Set<String> units = file.units();
    layers.forEach(
        (layer, settings) ->
            settings.forEach(
                (name, setting) -> {
                  if ((layer.equals(profile) || profile.isEmpty()) && dialect.isIn(units, name)) {
                    throw inexpressible(file, setting.file(), "both set " + name);
                  }
                }));
    layers.computeIfAbsent(profile, any -> new TreeMap<>());
  }

  private static IllegalArgumentException inexpressible(
      ApplicationFile document, ApplicationFile.Source other, String reason) {
    return new IllegalArgumentException(
        ("%s has a profile expression that no layer stands for, and cannot be merged with %s, as %s;"
                + " combine the two files")
            .formatted(document.source().path(), other.path(), reason));
  }

  public Dialect dialect() {
    return dialect;
  }

  /**
   * Returns the merged properties of the files, by profile and then by property name. The empty
   * profile name stands for all profiles. A file that is stored whole under one key, rather than as
   * one key per property, is not included.
   */
  public SortedMap<String, NavigableMap<String, Setting>> layers() {
    return layers;
  }

  /**
   * Returns the files that are stored whole rather than as separate keys, by profile. A profile has
   * at most one.
   */
  public SortedMap<String, ApplicationFile> documents() {
    return documents;
  }

  /**
   * Returns the maps of a layer whose order matters to Spring, such as one with the keys {@code
   * /login} and {@code /**}. Each has the names of its properties, in the order of the files.
   */
  public Map<String, List<String>> orderedMaps(String profile) {
    if (dialect != Dialect.SPRING) {
      return Map.of();
    }
    Map<String, Entry> entries = new LinkedHashMap<>();
    for (int index = weakestFirst.size() - 1; index >= 0; index--) {
      weakestFirst.get(index).entriesOf(profile).stream()
          .filter(entry -> layers.get(profile).containsKey(entry.name()))
          .forEach(entry -> entries.putIfAbsent(entry.name(), entry));
    }
    List<String> maps = orderedMaps(new Section(entries));
    Map<String, List<String>> names = new TreeMap<>();
    for (String name : maps.isEmpty() ? Set.<String>of() : entries.keySet()) {
      SpringNames.ancestors(name).stream()
          .filter(maps::contains)
          .findFirst()
          .ifPresent(map -> names.computeIfAbsent(map, first -> new ArrayList<>()).add(name));
    }
    return names;
  }

  /** Returns the names of a section's maps whose order matters to Spring. */
  public static List<String> orderedMaps(Section section) {
    return LocalProperties.orderedMaps(section);
  }

  /** The warnings of all files; none quotes a value. */
  public List<String> notes() {
    return notes;
  }
}
