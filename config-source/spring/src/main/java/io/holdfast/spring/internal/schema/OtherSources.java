package io.holdfast.spring.internal.schema;

import io.holdfast.config.core.schema.SchemaTarget;
import io.holdfast.config.core.schema.Unchecked;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.schema.PropertySchema.Trait;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.support.ResourcePropertySource;

/** The names and values in an application's property sources other than the store. */
final class OtherSources {
  private static final String STORE = "holdfast";
  private static final String REFERENCES = "whether a ${...} reference is defined";

  /**
   * The property sources that generate values and cannot list their names. The server's checks
   * already know those names.
   */
  private static final Set<String> GENERATED =
      Set.of("random", "cachedrandom", "Management Server");

  private final Set<String> overridden = new TreeSet<>();
  private final Set<String> provided = new TreeSet<>();

  /**
   * The names that property sources define, and those of the lists that they belong to, reduced to
   * letters and digits. {@code elsewhere} leaves out the store; {@code anywhere} includes it.
   */
  private final Set<String> elsewhere = new HashSet<>();

  private final Set<String> anywhere = new HashSet<>();

  /** For each normalized name, its spelling in the highest-priority source below the store. */
  private final Map<String, String> spellings = new HashMap<>();

  private final Map<String, String> packaged = new TreeMap<>();

  /** The names in the files of placeholder configurers, which are not part of the environment. */
  private final Set<String> ofConfigurers = new TreeSet<>();

  private boolean namesKnown = true;
  private boolean valuesKnown = true;

  /**
   * Collects the property names and values from a context's environment.
   *
   * @param forFile whether the schema is written to a file for use in other deployments. Only
   *     configuration files count then, and not environment variables or other sources
   * @param declared the property names to look up in a source that cannot list its names
   * @param unchecked collects what the store will be unable to check, with the reasons
   */
  OtherSources(
      ConfigurableApplicationContext context,
      SchemaTarget target,
      boolean forFile,
      List<String> declared,
      Unchecked unchecked) {
    boolean onlyFiles = forFile || !context.getEnvironment().getPropertySources().contains(STORE);
    boolean above = !onlyFiles;
    for (PropertySource<?> source : context.getEnvironment().getPropertySources()) {
      boolean isStore = source.getName().equals(STORE);
      boolean isFile =
          source instanceof OriginTrackedMapPropertySource
              || source instanceof ResourcePropertySource;
      above &= !isStore;
      for (String name : namesOf(source, declared, unchecked)) {
        anywhere.addAll(rootsOf(name));
        if (!isStore && (isFile || !onlyFiles)) {
          (above ? overridden : provided).add(name);
          elsewhere.addAll(rootsOf(name));
          if (!above && spellings.putIfAbsent(SpringNames.uniform(name), name) == null && isFile) {
            packaged.put(name, String.valueOf(source.getProperty(name)));
          }
        }
      }
    }
    for (PropertySourcesPlaceholderConfigurer one : configurersOf(context)) {
      localPropertiesOf(one)
          .ifPresent(local -> Collections.addAll(ofConfigurers, local.getPropertyNames()));
    }
    if (onlyFiles) {
      namesKnown = false;
      unchecked.add(REFERENCES, "a schema file does not know the environment of the deployment");
    }
    whyValuesAreUnknown(context, target, onlyFiles)
        .ifPresent(
            reason -> {
              namesKnown = false;
              valuesKnown = false;
              unchecked.add("whether a property is required, and " + REFERENCES, reason);
            });
  }

  /**
   * Returns a property's name and the name of the list that it may be an element of, each reduced
   * to lowercase letters and digits. For example, {@code hosts[0]} gives {@code hosts0} and {@code
   * hosts}, as does the environment variable {@code HOSTS_0}. The result may have duplicates.
   */
  private static List<String> rootsOf(String name) {
    return Stream.of(name, Dialect.SPRING.root(name), name.replaceFirst("_0(_.*)?$", ""))
        .map(SpringNames::letters)
        .toList();
  }

  private List<String> namesOf(
      PropertySource<?> source, List<String> declared, Unchecked unchecked) {
    if (ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)
        || source instanceof PropertySource.StubPropertySource
        || GENERATED.contains(source.getName())) {
      return List.of();
    }
    if (source instanceof EnumerablePropertySource<?> listing) {
      return List.of(listing.getPropertyNames());
    }
    namesKnown = false;
    unchecked.add(
        REFERENCES, "the property source " + source.getClass().getName() + " lists no names");
    return declared.stream().filter(source::containsProperty).toList();
  }

  private static Optional<String> whyValuesAreUnknown(
      ConfigurableApplicationContext context, SchemaTarget target, boolean onlyFiles) {
    String[] active = context.getEnvironment().getActiveProfiles();
    List<String> profiles =
        List.of(active.length == 0 ? context.getEnvironment().getDefaultProfiles() : active);
    if (onlyFiles && !Set.copyOf(profiles).equals(Set.copyOf(target.layers().profiles()))) {
      return Optional.of("the schema was written under other profiles");
    }
    for (PropertySourcesPlaceholderConfigurer one : configurersOf(context)) {
      if (localPropertiesOf(one).filter(local -> local.getPropertyNames().length == 0).isEmpty()) {
        return Optional.of("a placeholder configurer has properties of its own");
      }
    }
    try {
      context.getBeanFactory().resolveEmbeddedValue("${holdfast.never-defined}");
      return Optional.of("the application ignores unresolvable placeholders");
    } catch (IllegalArgumentException strict) {
      return Optional.empty();
    }
  }

  private static Collection<PropertySourcesPlaceholderConfigurer> configurersOf(
      ConfigurableApplicationContext context) {
    return context
        .getBeansOfType(PropertySourcesPlaceholderConfigurer.class, false, false)
        .values();
  }

  private static Optional<EnumerablePropertySource<?>> localPropertiesOf(
      PropertySourcesPlaceholderConfigurer configurer) {
    return configurer
                .getAppliedPropertySources()
                .get(PropertySourcesPlaceholderConfigurer.LOCAL_PROPERTIES_PROPERTY_SOURCE_NAME)
            instanceof EnumerablePropertySource<?> local
        ? Optional.of(local)
        : Optional.empty();
  }

  /** The names that the application's files define. */
  Stream<String> namesInFiles() {
    return Stream.concat(packaged.keySet().stream(), ofConfigurers.stream());
  }

  /**
   * Merges in the names of another context. A property counts as overridden only if a source above
   * the store sets it in both contexts.
   */
  void include(OtherSources other) {
    Stream.concat(overridden.stream(), other.overridden.stream())
        .filter(name -> overridden.contains(name) != other.overridden.contains(name))
        .forEach(provided::add);
    overridden.retainAll(other.overridden);
    provided.addAll(other.provided);
    other.spellings.forEach(spellings::putIfAbsent);
    other.packaged.forEach(packaged::putIfAbsent);
    namesKnown &= other.namesKnown;
  }

  List<String> overridden() {
    return List.copyOf(overridden);
  }

  Optional<List<String>> provided() {
    return namesKnown ? Optional.of(List.copyOf(provided)) : Optional.empty();
  }

  /** Returns the values in the application's files that have a lower priority than the store. */
  Map<String, String> packaged() {
    return packaged;
  }

  /**
   * Adjusts a property's default value and whether it is required, according to what the other
   * property sources provide.
   */
  void complete(Draft draft) {
    if (draft.name.contains("*")) {
      return;
    }
    String letters = SpringNames.letters(draft.name);
    // Do not require the property in the store if another property source sets it, or might do so.
    // Nor is it required if no source sets it, since the application has started without it. That
    // last rule does not apply inside an optional nested object, which may not have been created.
    if (!valuesKnown
        || elsewhere.contains(letters)
        || (draft.group.isEmpty() && !anywhere.contains(letters))) {
      draft.set(Trait.REQUIRED, false);
    }
    String spelling =
        SpringNames.isCanonical(draft.name)
            ? spellings.get(SpringNames.uniform(draft.name))
            : draft.name;
    if (!valuesKnown) {
      draft.defaultValue = Optional.empty();
    } else if (spelling != null && provided.contains(spelling)) {
      draft.defaultValue = Optional.ofNullable(packaged.get(spelling));
      draft.set(Trait.PACKAGED, draft.defaultValue.isPresent());
    }
  }
}
