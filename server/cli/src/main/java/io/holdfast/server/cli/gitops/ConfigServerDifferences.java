package io.holdfast.server.cli.gitops;

import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.importing.ApplicationFile.Source;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the properties whose value may change when a client moves from Spring Cloud Config Server
 * to the store. Config Server ranks a value by the kind of file that it comes from, and a layer in
 * the store does not record that. A property is reported only when one of its keys is created, so
 * what is already stored does not block later runs.
 */
final class ConfigServerDifferences {
  private static final Dialect SPRING = Dialect.SPRING;

  /**
   * Where a layer's value comes from: the layer's own file, a profile section of another file, or a
   * copy from a shared {@code application-PROFILE} file.
   */
  private enum Origin {
    FILE,
    SECTION,
    COPY
  }

  /** A property or list in a profile section of {@code application.yml}. */
  private record SharedSection(
      Source file, List<String> profiles, Map<String, Octets> values, boolean isNew) {}

  /**
   * Where an application sets a property: the kind of file, by profile. The empty profile stands
   * for the base layer.
   */
  private record Use(Map<String, Origin> origins, boolean isNew) {
    /**
     * Returns whether, for a client that loads both applications, this one's value could win in the
     * store although the other's wins in Config Server. The cause is that the store ranks a profile
     * section, or a value copied from a shared file, as high as a profile's own file such as {@code
     * orders-prod.yml}.
     */
    boolean overtakes(Use other) {
      return origins.entrySet().stream()
          .anyMatch(
              own ->
                  other.origins.containsKey(own.getKey())
                      ? own.getValue() != Origin.FILE
                          && other.origins.get(own.getKey()) == Origin.FILE
                      : own.getValue() == Origin.SECTION && other.origins.containsKey(""));
    }
  }

  private final ConfigurationFolder folder;

  /**
   * For each property, the profile-specific sections of the shared {@code application.yml} that set
   * it. The keys are names from {@link Dialect#visibleRoot}, so the elements of a list share one
   * entry.
   */
  private final Map<String, List<SharedSection>> sharedSections = new HashMap<>();

  /**
   * For each property, the different ways in which applications set it: for which profiles, and in
   * which kind of file. Each way maps to the name of the first application that uses it. The
   * elements of a list count as one property.
   */
  private final Map<String, Map<Use, String>> uses = new HashMap<>();

  private final Set<String> ambiguities = new LinkedHashSet<>();
  private final SortedMap<String, String> ofSeveralNames = new TreeMap<>();

  ConfigServerDifferences(ConfigurationFolder folder) {
    this.folder = folder;
  }

  /**
   * Checks an application's files for properties that Spring Cloud Config Server would resolve
   * differently. Call it once for each application. Pass the shared layer, named {@code
   * application}, first.
   */
  void add(Comparison one) {
    if (one.files().stream().noneMatch(file -> file.source().spring())) {
      return;
    }
    Set<String> created =
        one.names(Comparison.CREATES).map(SPRING::visibleRoot).collect(Collectors.toSet());
    for (ApplicationFile file : one.files()) {
      if (one.merged().dialect() == SPRING && !created.isEmpty()) {
        checkName(one, file.source());
      }
      if (!file.source().profile().isEmpty()) {
        continue;
      }
      for (Section section : file.sections()) {
        if (one.name().equals(Layer.SHARED) && SpringPrecedence.isFlat(file.source())) {
          addShared(file.source(), section, created);
        } else if (one.merged().dialect() == SPRING && section.condition().isEmpty()) {
          checkAgainstShared(one, file.source(), section, created);
        }
      }
    }
    if (!one.name().equals(Layer.SHARED) && one.merged().dialect() == SPRING) {
      checkAgainstOthers(one, created);
    }
  }

  private void checkName(Comparison one, Source file) {
    if (!one.stored().layer(file.profile()).all().isEmpty()) {
      return;
    }
    if (file.profile().equals(ProfileExpression.DEFAULT)) {
      ambiguities.add(
          ("%s applies only under the profile default, while Spring's configserver: import keeps"
                  + " it under every profile; move its values to the base file, in a section with on-profile: default if that is meant")
              .formatted(file.path()));
    }
  }

  private void addShared(Source file, Section section, Set<String> created) {
    List<String> profiles = section.condition().map(SPRING::layersOf).orElse(List.of());
    if (section.condition().isPresent() && !profiles.equals(List.of(ProfileExpression.DEFAULT))) {
      byRoot(section)
          .forEach(
              (root, entries) ->
                  sharedSections
                      .computeIfAbsent(root, first -> new ArrayList<>())
                      .add(
                          new SharedSection(
                              file, profiles, values(entries), created.contains(root))));
    }
  }

  /**
   * Records it if an application's base file sets a property that a profile section of the shared
   * file also sets. The application's value wins in the store, but the section wins in Spring's
   * {@code configserver:} import.
   */
  private void checkAgainstShared(Comparison one, Source file, Section base, Set<String> created) {
    Map<String, Map<String, Origin>> origins = sharedSections.isEmpty() ? Map.of() : origins(one);
    byRoot(base)
        .forEach(
            (root, entries) -> {
              for (SharedSection shared : sharedSections.getOrDefault(root, List.of())) {
                boolean overridden =
                    !shared.profiles.isEmpty()
                        && origins
                            .getOrDefault(root, Map.of())
                            .keySet()
                            .containsAll(shared.profiles);
                if ((shared.isNew || created.contains(root))
                    && !overridden
                    && !shared.values.equals(values(entries))) {
                  ambiguities.add(
                      ("%s of %s wins over a profile section of %s, while the section wins in"
                              + " Spring's configserver: import; move the section to a profile's file, or set the property for that profile in the application's files")
                          .formatted(entries.get(0).name(), file.path(), shared.file.path()));
                }
              }
            });
  }

  /**
   * Compares an application's properties with those of every application added before, because a
   * client may list any of them together in {@code spring.cloud.config.name}.
   */
  private void checkAgainstOthers(Comparison one, Set<String> created) {
    Map<String, String> spellings = new HashMap<>();
    one.merged().layers().values().stream()
        .flatMap(layer -> layer.keySet().stream())
        .forEach(name -> spellings.putIfAbsent(SPRING.visibleRoot(name), name));
    origins(one)
        .forEach(
            (root, origins) -> {
              Use own = new Use(origins, created.contains(root));
              Map<Use, String> others = uses.computeIfAbsent(root, first -> new HashMap<>());
              others.entrySet().stream()
                  .filter(other -> own.isNew || other.getKey().isNew)
                  .filter(other -> own.overtakes(other.getKey()) || other.getKey().overtakes(own))
                  .map(Map.Entry::getValue)
                  .sorted()
                  .findFirst()
                  .ifPresent(
                      other ->
                          ofSeveralNames.computeIfAbsent(
                              root,
                              first ->
                                  "%s (%s and %s)"
                                      .formatted(spellings.get(root), other, one.name())));
              others.putIfAbsent(own, one.name());
            });
  }

  private Map<String, Map<String, Origin>> origins(Comparison one) {
    Set<Source> ofShared = new HashSet<>(folder.allFiles(Layer.SHARED));
    Map<String, Map<String, Origin>> origins = new HashMap<>();
    one.merged()
        .layers()
        .forEach(
            (profile, layer) ->
                layer.forEach(
                    (name, setting) -> {
                      Origin own =
                          setting.file().profile().equals(profile) ? Origin.FILE : Origin.SECTION;
                      origins
                          .computeIfAbsent(SPRING.visibleRoot(name), first -> new HashMap<>())
                          .put(profile, ofShared.contains(setting.file()) ? Origin.COPY : own);
                    }));
    return origins;
  }

  private static Map<String, List<Entry>> byRoot(Section section) {
    return section.entries().values().stream()
        .filter(entry -> !Section.isActivation(entry.name()))
        .collect(
            Collectors.groupingBy(
                entry -> SPRING.visibleRoot(entry.name()), TreeMap::new, Collectors.toList()));
  }

  private static Map<String, Octets> values(List<Entry> entries) {
    Map<String, Octets> values = new HashMap<>();
    entries.forEach(entry -> values.put(SPRING.visible(entry.name()), entry.value()));
    return values;
  }

  /** Returns what Config Server's clients read differently from each other, with the remedies. */
  List<String> ambiguities() {
    return List.copyOf(ambiguities);
  }

  /**
   * Returns the properties whose value can differ from Config Server's if a client lists two
   * applications in {@code spring.cloud.config.name}, as in "timeout (orders and billing)".
   */
  List<String> ofSeveralNames() {
    return List.copyOf(ofSeveralNames.values());
  }
}
