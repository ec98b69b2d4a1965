package io.holdfast.config.internal.schema;

import io.holdfast.config.core.schema.Unchecked;
import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.framework.GeneratedConfig;
import io.holdfast.config.internal.framework.SmallRyeInterceptors;
import io.holdfast.config.internal.framework.SmallRyeMappings;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.RuntimeSchema.Setting;
import io.smallrye.config.SmallRyeConfig;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Reads the settings of Quarkus and its extensions from their config mappings, for the schema.
 * Loaded only on Quarkus. Each instance is used for one read.
 */
final class QuarkusMappings {
  private static final int ALIASES_MAX = 16;

  private final SmallRyeConfig config;
  private final Unchecked unchecked;
  private final Map<String, Setting> settings = new TreeMap<>();

  /**
   * The property names of the config mappings that exist at run time, with {@code *} for each map
   * key.
   */
  private final Set<String> mapped = new HashSet<>();

  /**
   * The settings inside an optional interface, a map entry or a list element. Quarkus reads them
   * only if the Config lists some property under the enclosing name.
   */
  private final Set<String> inGroups = new HashSet<>();

  /** The sources of the values that were fixed at build time, which have the highest ordinal. */
  private final List<ConfigSource> ofBuild;

  private boolean complete;

  QuarkusMappings(Config config, Unchecked unchecked) {
    this.config = config.unwrap(SmallRyeConfig.class);
    this.unchecked = unchecked;
    this.ofBuild =
        StreamSupport.stream(config.getConfigSources().spliterator(), false)
            .filter(source -> source.getOrdinal() == Integer.MAX_VALUE)
            .toList();
  }

  static Optional<Annotation> rootOf(Class<?> type) {
    return Stream.of(type.getAnnotations())
        .filter(one -> one.annotationType().getName().equals(RuntimeMappings.ROOT))
        .findAny();
  }

  List<Setting> read() throws ReflectiveOperationException {
    List<Usage.Group> roots = roots();
    if (roots.isEmpty()) {
      return List.of();
    }
    List<String> fixed = new ArrayList<>();
    for (Usage.Group root : roots) {
      String phase = RuntimeMappings.phaseOf(rootOf(root.type()).orElseThrow());
      MappingDeclarations.of(root).forEach(one -> mapped.add(one.name()));
      if (!RuntimeMappings.isOfQuarkus(root.type())) {
        continue;
      }
      for (Declaration declared : MappingDeclarations.ofRuntime(root)) {
        if (phase.equals("RUN_TIME") && !hasValueOfBuild(declared.name())) {
          settings.merge(declared.name(), setting(declared), LibrarySettings::stricter);
          declared.place().group().ifPresent(group -> inGroups.add(declared.name()));
        } else {
          fixed.add(declared.name());
        }
      }
    }
    addAliases();
    fixed.addAll(readOnlyByBuild(roots.get(0).type().getClassLoader()));
    fixed.forEach(name -> settings.putIfAbsent(name, Setting.fixed(name)));
    return List.copyOf(settings.values());
  }

  /** Returns whether {@link #read} has found that all settings are declared in mappings. */
  boolean isComplete() {
    return complete;
  }

  private List<Usage.Group> roots() throws ReflectiveOperationException {

    List<Usage.Group> roots = new ArrayList<>();
    SmallRyeMappings.registeredIn(config)
        .forEach(
            (type, byPrefix) -> {
              if (type instanceof Class<?> mapping && rootOf(mapping).isPresent()) {
                ((Map<?, ?>) byPrefix)
                    .keySet()
                    .forEach(
                        prefix ->
                            roots.add(new Usage.Group(mapping, (String) prefix, false, true)));
              }
            });
    roots.sort(Comparator.comparing(Usage.Group::toString));
    return roots;
  }

  private boolean hasValueOfBuild(String name) {
    return ofBuild.stream().anyMatch(source -> source.getValue(name) != null);
  }

  private Setting setting(Declaration declared) {
    return LibrarySettings.setting(
        declared,
        Conversion.of(declared, config),
        !RuntimeSettings.isLogLevel(declared.name()),
        unchecked);
  }

  /**
   * Adds the aliases of each setting: the other names that relocation and fallback interceptors
   * look up for it.
   */
  private void addAliases() throws ReflectiveOperationException {
    List<Function<String, String>> renamings = SmallRyeInterceptors.renamings(config);
    int number = 0;
    for (Setting setting : List.copyOf(settings.values())) {
      PropertySchema property = setting.property();
      if (setting.canRefuse() && !property.name().contains("*")) {
        List<String> names = namesOf(property.name(), renamings);
        if (names.size() > 1) {
          number++;
          for (String name : names) {
            settings.put(
                name,
                Setting.of(name, property.type(), property.traits(), property.values(), number));
          }
        }
      }
    }
  }

  private List<String> namesOf(String setting, List<Function<String, String>> renamings) {
    List<String> names = new ArrayList<>(List.of(setting));
    for (int i = 0; i < Math.min(names.size(), ALIASES_MAX); i++) {
      for (Function<String, String> renaming : renamings) {
        String other = renaming.apply(names.get(i));
        if (other != null && !names.contains(other) && !settings.containsKey(other)) {
          names.add(other);
        }
      }
    }
    if (inGroups.contains(setting)) {
      // This setting is inside an optional interface, a map or a list. Quarkus reads it only if its
      // own name is among the Config's property names. A value under an alias (another name for the
      // setting) thus works only if an interceptor renames it to that name. Drop the other aliases.
      names.removeIf(
          name ->
              !name.equals(setting)
                  && renamings.stream().noneMatch(one -> setting.equals(one.apply(name))));
    }
    return names;
  }

  private List<String> readOnlyByBuild(ClassLoader ofQuarkus) {
    try {
      GeneratedConfig generated = GeneratedConfig.of(ofQuarkus);
      List<Class<?>> legacy = generated.legacyRoots(type -> rootOf(type).isPresent());
      complete = legacy.isEmpty();
      legacy.forEach(
          type -> unchecked.add("the settings in", type.getSimpleName(), "not a config mapping"));
      Set<String> sections = new HashSet<>();
      mapped.forEach(name -> sections.add(RuntimeMappings.sectionOf(name)));
      return generated
          .names(
              prefix ->
                  legacy.isEmpty()
                      && PropertyName.segments(prefix).size() == 2
                      && !sections.contains(prefix))
          .stream()
          .filter(name -> !mapped.contains(name))
          .toList();
    } catch (IOException | ReflectiveOperationException otherRelease) {
      unchecked.add(
          "which settings only the build of Quarkus reads",
          "this release or kind of package does not show them");
      return List.of();
    }
  }
}
