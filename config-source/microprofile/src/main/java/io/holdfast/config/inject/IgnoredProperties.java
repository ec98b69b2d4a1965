package io.holdfast.config.inject;

import io.holdfast.config.PropertyLookups;
import io.holdfast.config.internal.FollowedStores;
import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.StoreView;
import io.holdfast.config.internal.schema.RuntimeMappings;
import io.holdfast.formats.keys.ProfileNames;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigValue;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Finds properties in the store that have no effect: misspelled keys under a mapping's prefix,
 * which in a file would fail the start, and settings that are decided before the store is read.
 * Updated by one thread at a time.
 */
final class IgnoredProperties {
  private static final System.Logger LOG = System.getLogger(IgnoredProperties.class.getName());
  private static final String VALIDATE_UNKNOWN = "smallrye.config.mapping.validate-unknown";

  private final LiveValues values;
  private final RuntimeMappings mappings;
  private final Map<String, String> standing = new ConcurrentHashMap<>();

  /**
   * The Quarkus settings that have not been checked yet for being fixed at build time. That check
   * is slow, so it is skipped at startup.
   */
  private final Set<String> deferred = ConcurrentHashMap.newKeySet();

  IgnoredProperties(LiveValues values, RuntimeMappings mappings) {
    this.values = values;
    this.mappings = mappings;
  }

  /**
   * Finds the stored properties that have no effect at startup. The slow check for Quarkus settings
   * that are fixed at build time is deferred, unless the instance starts with a rollout's changes.
   */
  void start(StoreView view) {
    Set<String> names = view.names();
    if (!view.isOverlaid()) {
      names.stream().filter(IgnoredProperties::mayBeFixed).forEach(deferred::add);
    }
    examine(names, view);
  }

  boolean hasDeferred() {
    return !deferred.isEmpty();
  }

  /**
   * Checks whether the changed properties have no effect, and rechecks those that had none before.
   */
  void update(Set<String> names, StoreView view) {
    Set<String> all = new HashSet<>(names);
    all.addAll(deferred);
    deferred.clear();
    examine(all, view);
  }

  private void examine(Set<String> names, StoreView view) {
    // Look for misspelled properties only under the prefixes of @ConfigMapping interfaces. A
    // @ConfigProperties class need not have a field for every property under its prefix.
    List<ValuePoint.Group> groups =
        values.groups().stream()
            .filter(group -> group.type().isInterface() && !group.prefix().isEmpty())
            .toList();
    Set<String> candidates = new HashSet<>(names);
    candidates.addAll(standing.keySet());
    for (String name : candidates) {
      Optional<String> reason =
          view.has(name)
              ? decidedEarlier(name).or(() -> misspelled(name, groups))
              : Optional.empty();
      if (reason.isEmpty()) {
        standing.remove(name);
      } else if (standing.put(name, reason.get()) == null) {
        LOG.log(System.Logger.Level.WARNING, "{0} is ignored: {1}", name, reason.get());
      }
    }
  }

  private Optional<String> decidedEarlier(String name) {
    if (RuntimeSettings.isReadBeforeStore(name)) {
      return isRepeated(name, Integer.MIN_VALUE)
          ? Optional.empty()
          : Optional.of(
              "it is read before the store; set it in the application or its environment");
    }
    return isFixedAtBuildTime(name)
            && !isRepeated(name, isRecorded(name) ? Integer.MAX_VALUE : Integer.MIN_VALUE)
        ? Optional.of("it is fixed at build time; build the application with the new value")
        : Optional.empty();
  }

  boolean isFixedAtBuildTime(String name) {
    return mayBeFixed(name)
        && (isRecorded(name) || (!deferred.contains(name) && mappings.isFixedAtBuildTime(name)));
  }

  private static boolean mayBeFixed(String name) {
    return name.startsWith(RuntimeSettings.QUARKUS) && !RuntimeSettings.isLogLevel(name);
  }

  /**
   * Returns whether Quarkus has stored a value for this property in the application at build time.
   * Quarkus serves such values from a config source with the ordinal {@code Integer.MAX_VALUE}.
   */
  private boolean isRecorded(String name) {
    return valuesOf(name, source -> source.getOrdinal() == Integer.MAX_VALUE).findAny().isPresent();
  }

  /**
   * Returns whether the store only repeats a value that the property also has in a config source
   * other than Holdfast's. Only sources with at least the given ordinal are compared.
   */
  private boolean isRepeated(String name, int ordinal) {
    List<String> stored = valuesOf(name, FollowedStores.Source.class::isInstance).toList();
    return valuesOf(
            name,
            source -> !(source instanceof FollowedStores.Source) && source.getOrdinal() >= ordinal)
        .anyMatch(stored::contains);
  }

  private Stream<String> valuesOf(String name, Predicate<ConfigSource> sources) {
    return StreamSupport.stream(values.reader().config().getConfigSources().spliterator(), false)
        .filter(sources)
        .flatMap(source -> spellings(name).map(source::getValue))
        .filter(Objects::nonNull);
  }

  private Stream<String> spellings(String name) {
    return ProfileNames.spellings(values.reader().profiles(), name).stream();
  }

  private Optional<String> misspelled(String name, List<ValuePoint.Group> groups) {
    return groups.stream()
        .filter(group -> isUnder(name, group.prefix()))
        .max(Comparator.comparing(ValuePoint.Group::prefix).thenComparing(ValuePoint::title))
        .filter(owner -> isUnknown(name))
        .map(
            owner ->
                owner.title() + " has no such property; check the key's spelling, or delete it");
  }

  private static boolean isUnder(String name, String prefix) {
    return name.startsWith(prefix)
        && (name.length() == prefix.length() || ".[".indexOf(name.charAt(prefix.length())) >= 0);
  }

  private boolean isUnknown(String name) {
    values.readPending();
    if (values.isInput(name)
        || RuntimeSettings.isOne(name)
        || !isValidated(values.reader().config())) {
      return false;
    }
    // Report the property as unknown only if its effective value comes from the store and is not
    // empty. If a higher-priority source overrides it, the lookup never reaches the store, and the
    // name is missing from lookup.names(). An empty value is valid, because it clears a list.
    PropertyLookups<Optional<String>> lookup =
        PropertyLookups.during(() -> values.reader().text(name));
    return lookup.names().contains(name) && !lookup.result().orElse("").isEmpty();
  }

  /**
   * Returns whether SmallRye Config rejects unknown properties under a config mapping's prefix. It
   * does unless {@code smallrye.config.mapping.validate-unknown} is false. A default value of false
   * does not count, because SmallRye adds one whenever it registers a {@code @ConfigProperties}
   * class.
   */
  static boolean isValidated(Config config) {
    ConfigValue setting = config.getConfigValue(VALIDATE_UNKNOWN);
    return !"false".equalsIgnoreCase(setting.getValue()) || setting.getSourceOrdinal() < 0;
  }

  /** The ignored properties, each with the reason. */
  Map<String, String> standing() {
    return standing;
  }
}
