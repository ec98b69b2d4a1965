package io.holdfast.config.internal.schema;

import io.holdfast.config.core.keys.Layers;
import io.holdfast.config.internal.ConfigFiles;
import io.holdfast.config.internal.FollowedStores;
import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.formats.keys.ProfileNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * The application's other config sources, split into those with a higher and a lower ordinal than
 * the Holdfast source. A schema uses them to tell which properties are overridden or have a
 * fallback value.
 */
final class NeighborSources {

  private static final String PAYARA = "fish.payara.nucleus.microprofile.config.source.";
  private static final Set<String> ENVIRONMENTS =
      Set.of(
          "io.smallrye.config.EnvConfigSource",
          "io.helidon.config.mp.MpEnvironmentVariablesSource",
          PAYARA + "EnvironmentConfigSource");

  /**
   * Matches the classes of the config sources whose empty list of property names can be trusted:
   * they really are empty, or only report runtime state such as a bound port. Any other source that
   * lists no names may just be unable to list them.
   */
  private static final Pattern EMPTY_IF_UNLISTED =
      Pattern.compile(
          "io\\.(smallrye|quarkus(?!\\.(vault|sample|workshop)))\\..*"
              + "|io\\.openliberty\\.microprofile\\.config\\.internal\\..*"
              + "|io\\.holdfast\\.config\\.(DeferredSources|internal\\.schema\\.SchemaFile)");

  private static final String UNDEFINED_NAME = "holdfast-undefined.property";
  private static final String DEFAULTS = "DefaultValuesConfigSource";

  private final List<ConfigSource> higher;
  private final List<ConfigSource> lower;
  private final List<String> profiles;
  private final Set<String> higherNames;
  private final Set<String> lowerNames;

  /**
   * Whether any property may get a value from a source that cannot be examined, such as a second
   * Holdfast source or the file of an inactive profile.
   */
  private final boolean hidesValues;

  private final boolean deployed;

  /**
   * The value that applies if the store has none.
   *
   * @param exists whether there may be such a value
   * @param text the value, if it may appear in the schema, because it is from the application's
   *     files or a default in the code
   */
  record Fallback(boolean exists, Optional<String> text) {
    static final Fallback UNKNOWN = new Fallback(true, Optional.empty());

    static Fallback of(Optional<String> text) {
      Optional<String> value = text.filter(present -> !present.isEmpty());
      return new Fallback(value.isPresent(), value);
    }
  }

  private NeighborSources(
      List<ConfigSource> higher,
      List<ConfigSource> lower,
      List<String> profiles,
      boolean hidesValues,
      boolean deployed) {
    this.higher = higher;
    this.lower = lower;
    this.profiles = profiles;
    this.hidesValues = hidesValues;
    this.deployed = deployed;
    this.higherNames = names(higher);
    this.lowerNames = names(lower);
  }

  /**
   * Returns the other config sources of a running instance. If one of them is a second Holdfast
   * source, fallback values are unknown, because it can change at any time.
   */
  static NeighborSources ofStore(Config config, ConfigSource store, Layers layers) {
    // Each module of an EAR has its own source for the same store. If the given source belongs to
    // another module, find this Config's source by its name and ordinal.
    ConfigSource own =
        sources(config).anyMatch(store::equals)
            ? store
            : sources(config)
                .filter(
                    one ->
                        one.getName().equals(store.getName())
                            && one.getOrdinal() == store.getOrdinal())
                .findFirst()
                .orElse(store);
    List<ConfigSource> others =
        sources(config).filter(source -> !source.equals(own) && !isEmpty(source)).toList();
    return new NeighborSources(
        others.stream().filter(source -> source.getOrdinal() >= store.getOrdinal()).toList(),
        others.stream().filter(source -> source.getOrdinal() < store.getOrdinal()).toList(),
        layers.runtimeProfiles(),
        others.stream().anyMatch(FollowedStores.Source.class::isInstance),
        true);
  }

  /**
   * Returns the sources to use for a schema file. These are only the ones that are the same
   * wherever the application is deployed: its configuration files and default values.
   *
   * @param profiles the profiles that the schema is for
   * @param active the profiles that are active in this process, whose files the Config has loaded
   */
  static NeighborSources ofFiles(Config config, List<String> profiles, List<String> active) {
    List<String> leftOut = active.stream().filter(one -> !profiles.contains(one)).toList();
    List<ConfigSource> files =
        sources(config)
            .filter(source -> ConfigFiles.isOne(source) || source.getName().equals(DEFAULTS))
            .filter(source -> leftOut.stream().noneMatch(one -> isOfProfile(source, one)))
            .toList();
    boolean unloadedFiles =
        profiles.stream().filter(one -> !active.contains(one)).anyMatch(NeighborSources::hasFile);
    // Check whether the Config has values from the file of a profile that the schema is not for.
    // With SmallRye, each profile's file is a separate source, which was filtered out above. Other
    // runtimes merge the files into one source, so those values cannot be left out.
    boolean mergedFiles =
        Implementation.of(config) != Implementation.SMALLRYE
            && leftOut.stream().anyMatch(NeighborSources::hasFile);
    return new NeighborSources(List.of(), files, profiles, unloadedFiles || mergedFiles, false);
  }

  /**
   * Returns the profiles that select names such as {@code %prod.greeting}, highest priority first.
   */
  List<String> profiles() {
    return profiles;
  }

  private static Stream<ConfigSource> sources(Config config) {
    return StreamSupport.stream(config.getConfigSources().spliterator(), false);
  }

  private static boolean isEmpty(ConfigSource source) {
    return EMPTY_IF_UNLISTED.matcher(source.getClass().getName()).matches()
        && !source.getName().equals(DEFAULTS)
        && source.getPropertyNames().isEmpty();
  }

  private static boolean isOfProfile(ConfigSource file, String profile) {
    return file.getName().matches(".*-" + Pattern.quote(profile) + "\\.\\w+]");
  }

  private static boolean hasFile(String profile) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return Stream.of("application-", "META-INF/microprofile-config-")
        .flatMap(
            start -> Stream.of(".properties", ".yaml", ".yml").map(end -> start + profile + end))
        .anyMatch(file -> loader.getResource(file) != null);
  }

  /**
   * Returns the sources' property names, with active profile prefixes removed and other profiles'
   * names omitted.
   */
  private Set<String> names(List<ConfigSource> sources) {
    Set<String> names = new HashSet<>();
    for (ConfigSource source : sources) {
      Set<String> own = source.getPropertyNames();
      for (String name : own) {
        // SmallRye lists an environment variable twice, for example as DB_URL and as db.url. Detect
        // the second form, so that it can be skipped.
        String variable = name.replaceAll("[^A-Za-z0-9]", "_").toUpperCase(Locale.ROOT);
        boolean derived =
            isEnvironment(source)
                && name.matches("[a-z0-9.-]+")
                && !name.equals(variable)
                && own.contains(variable);
        if (!derived) {
          withoutProfile(name).ifPresent(names::add);
        }
      }
    }
    return names;
  }

  private static boolean isEnvironment(ConfigSource source) {
    return Stream.<Class<?>>iterate(source.getClass(), type -> type != null, Class::getSuperclass)
        .anyMatch(type -> ENVIRONMENTS.contains(type.getName()));
  }

  private Optional<String> withoutProfile(String name) {
    Optional<ProfileNames.Prefix> prefix = ProfileNames.at(name, 0);
    return prefix.isEmpty()
        ? Optional.of(name)
        : prefix
            .filter(one -> one.profiles().stream().map(String::strip).anyMatch(profiles::contains))
            .map(one -> name.substring(one.end()));
  }

  /** Returns a property's value in one source, preferring a profile-specific one. */
  private Optional<String> value(ConfigSource source, String name) {
    return ProfileNames.spellings(profiles, name).stream()
        .map(source::getValue)
        .filter(value -> value != null)
        .findFirst();
  }

  /**
   * Returns the value that a property has if the store does not set it: that of a lower-priority
   * source, or else the default in the code. The result is {@code Fallback.UNKNOWN} if there may be
   * a value that the schema cannot state.
   *
   * @param allListed whether {@code getPropertyNames} of every config source is complete
   */
  Fallback fallback(Declaration declared, boolean allListed) {
    String name = declared.name();
    if (hidesValues
        || hasSharedProfileValue(name)
        || lowerNames.contains(name + "[0]")
        || (declared.is(PropertyPath.Flag.LIST) && has(name + ".0"))) {
      return Fallback.UNKNOWN;
    }
    if (name.contains("*")) {
      boolean given = !allListed || hasUnusualMatch(name);
      return given ? Fallback.UNKNOWN : Fallback.of(declared.defaultValue());
    }
    for (ConfigSource source : lower) {
      Optional<String> value = value(source, name);
      if (value.isPresent()) {
        return ConfigFiles.isOne(source) || value.equals(declared.defaultValue())
            ? Fallback.of(value)
            : Fallback.UNKNOWN;
      }
    }
    return Fallback.of(declared.defaultValue());
  }

  /**
   * Returns, by property name, the values that contain {@code ${...}}, come from the application's
   * files, and apply if the store does not set the property.
   */
  SortedMap<String, String> expressionsInFiles() {
    SortedMap<String, String> found = new TreeMap<>();
    for (String name : hidesValues ? Set.<String>of() : lowerNames) {
      lower.stream()
          .filter(source -> value(source, name).isPresent())
          .findFirst()
          .filter(ConfigFiles::isOne)
          .flatMap(file -> value(file, name))
          .filter(value -> value.contains("${") && !hasSharedProfileValue(name))
          .ifPresent(value -> found.put(name, value));
    }
    return found;
  }

  /**
   * Returns whether a lower source sets the property for several profiles at once, as in {@code
   * %dev,prod.name}. Only SmallRye knows which value then wins.
   */
  private boolean hasSharedProfileValue(String name) {
    return lowerNames.contains(name)
        && lower.stream()
            .flatMap(source -> source.getPropertyNames().stream())
            .filter(one -> ProfileNames.isMarked(one) && one.endsWith(name) && one.contains(","))
            .anyMatch(one -> withoutProfile(one).equals(Optional.of(name)));
  }

  /**
   * Returns whether another config source sets a matching property under a name that the store
   * would not recognize when it checks the schema. The store recognizes only plain dotted names and
   * their environment variables, and not, for example, {@code servers."a.b".port}.
   *
   * @param wildcards the pattern to match, such as {@code servers.*.port}
   */
  boolean hasUnusualMatch(String wildcards) {
    String variable = wildcards.replaceAll("[^A-Za-z0-9*]", "_").toUpperCase(Locale.ROOT);
    Predicate<String> usual =
        Pattern.compile(variable.replace("*", "[A-Z0-9_]+"))
            .asMatchPredicate()
            .or(name -> name.contains(".") && !name.contains("\"") && !name.endsWith("]"));
    List<String> parts = new ArrayList<>();
    for (String part : wildcards.split("\\*", -1)) {
      parts.add(letters(part));
    }
    Predicate<String> matches =
        Pattern.compile(String.join(".+", parts) + "\\d*").asMatchPredicate();
    return Stream.concat(higherNames.stream(), lowerNames.stream())
        .filter(name -> !name.contains("*") && !usual.test(name))
        .map(NeighborSources::letters)
        .anyMatch(matches);
  }

  private static String letters(String name) {
    return name.replaceAll("[^\\p{L}\\p{N}]", "").toLowerCase(Locale.ROOT);
  }

  /**
   * Returns whether a source with a higher ordinal than the store has this property, even if the
   * source does not list it among its names.
   */
  boolean isOverridden(String name) {
    return !name.contains("*")
        && (higherNames.contains(name)
            || higher.stream()
                .anyMatch(
                    source ->
                        value(source, name).isPresent()
                            || value(source, name + "[0]").isPresent()));
  }

  /** Whether any source has a value for a property. */
  boolean has(String name) {
    return Stream.concat(higher.stream(), lower.stream())
        .anyMatch(source -> value(source, name).isPresent());
  }

  /**
   * Returns the unexpanded values of a property in all sources except Holdfast's, because a schema
   * must not depend on stored values.
   */
  Stream<String> values(String name) {
    return Stream.concat(higher.stream(), lower.stream())
        .filter(source -> !(source instanceof FollowedStores.Source))
        .flatMap(source -> value(source, name).stream());
  }

  /**
   * The names that the application's files define, under any profile. A setting of the runtime
   * counts only under the active profiles, where a plan reports that a stored value replaces it.
   */
  Stream<String> namesInFiles() {
    return lower.stream()
        .filter(ConfigFiles::isOne)
        .flatMap(file -> file.getPropertyNames().stream())
        .filter(
            name ->
                !RuntimeSettings.hasPrefix(ProfileNames.plain(name))
                    || withoutProfile(name).isPresent())
        .map(ProfileNames::plain);
  }

  /** The names in all sources. */
  Stream<String> names() {
    return Stream.concat(higherNames.stream(), lowerNames.stream());
  }

  /**
   * Returns why it is not known which properties get a value from a source other than the store;
   * empty if that is known. Without that knowledge, the schema cannot mark any property as
   * required.
   */
  Optional<String> whyValuesAreHidden() {
    return Optional.of(
            deployed
                ? "the application has a second Holdfast config source"
                : "the active profiles have other files than those of the schema")
        .filter(reason -> hidesValues);
  }

  /**
   * Returns why one of the other config sources may have properties that its {@code
   * getPropertyNames} does not list; empty if all seem to list everything.
   *
   * @param declared the names of the properties that the application reads. They are looked up in
   *     each source, to see whether it has a value for a name that it does not list
   */
  Optional<String> whyNamesAreMissing(Collection<String> declared) {
    if (deployed && hidesValues) {
      return whyValuesAreHidden();
    }
    List<String> asked =
        Stream.concat(Stream.of(UNDEFINED_NAME), declared.stream())
            .filter(name -> !name.contains("*"))
            .toList();
    return Stream.concat(higher.stream(), lower.stream())
        .filter(source -> !source.getName().equals(DEFAULTS) && !ConfigFiles.isOne(source))
        .flatMap(
            source ->
                whyIncomplete(source, asked).stream()
                    .map(reason -> "the config source " + source.getClass().getName() + reason))
        .findFirst();
  }

  private static Optional<String> whyIncomplete(ConfigSource source, List<String> asked) {
    Set<String> names = source.getPropertyNames();
    if (names.isEmpty()) {
      return Optional.of(" lists no names");
    }
    boolean unlisted =
        !isEnvironment(source)
            && asked.stream()
                .anyMatch(name -> !names.contains(name) && source.getValue(name) != null);
    return Optional.of(" has values that it does not list").filter(reason -> unlisted);
  }

  /**
   * Returns why the schema cannot list all properties that sources with a lower priority than the
   * store define; empty if it can. For example, a schema file is written before the deployment's
   * environment variables are known.
   */
  Optional<String> whyProvidedAreUnknown() {
    if (!deployed) {
      return Optional.of("a schema file does not know the environment of the deployment");
    }
    return Optional.of("environment variables have a lower ordinal than the store")
        .filter(reason -> lower.stream().anyMatch(NeighborSources::isEnvironment));
  }

  /**
   * Returns the names of the properties that override the store, because a source with a higher
   * ordinal has them.
   *
   * @param declared the properties that the application reads. They are looked up one by one, in
   *     case a source has them without listing them
   * @param isChecked selects which of the runtime's settings, such as {@code quarkus.*}, to
   *     include. The runtime adds some during startup, so including all would make the schema
   *     differ between instances
   */
  Set<String> overridden(Collection<String> declared, Predicate<String> isChecked) {
    Set<String> names = new TreeSet<>(higherNames);
    names.removeIf(name -> RuntimeSettings.hasPrefix(name) && !isChecked.test(name));
    declared.stream().filter(this::isOverridden).forEach(names::add);
    return names;
  }

  /**
   * Returns the names of the properties that have a value even if the store does not set them,
   * because a source with a lower ordinal does. Settings of the runtime, such as {@code quarkus.*},
   * are left out.
   *
   * @param defaults the properties of config mappings that have a default value, which are included
   *     too
   */
  List<String> provided(Collection<String> defaults) {
    Set<String> names = new TreeSet<>(lowerNames);
    names.addAll(defaults);
    names.removeIf(RuntimeSettings::hasPrefix);
    return List.copyOf(names);
  }
}
