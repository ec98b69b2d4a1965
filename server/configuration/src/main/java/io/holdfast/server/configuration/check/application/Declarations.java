package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.flags.FlagDocument;
import io.holdfast.formats.flags.FlagProperties;
import io.holdfast.formats.importing.LocalProperties;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.Dependencies;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.BoundNames;
import io.holdfast.formats.schema.PackedNames;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.ValueType;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.application.PropertyProblems.Problem;
import io.holdfast.server.configuration.check.rule.Finding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** One published schema, indexed by property name. Immutable. */
public abstract sealed class Declarations permits SmallRyeDeclarations, SpringDeclarations {
  private static final long SCHEMA_BYTES = 2_000;
  private static final long SECTION_BYTES = 48;
  private static final long PROPERTY_BYTES = 450;
  private static final long TEXT_BYTES = 56;
  private static final int UNCHECKED_MAX = 50;
  private static final int UNCHECKED_CHARS_MAX = 1_000;

  private final ApplicationSchema schema;
  private final Suggestions suggestions;
  private final Dependencies defaults = new Dependencies();

  /**
   * A sorted list of property names. To save memory, it reuses the schema's list if that is already
   * sorted, as it is in schemas that the client libraries publish.
   */
  record Names(List<String> sorted) {
    Names {
      List<String> copy = PackedNames.of(sorted.stream().sorted().toList());
      long bytes = textBytes(String.join("", copy)) + (long) Integer.BYTES * copy.size();
      boolean shared = copy.equals(sorted);
      WorkMeter.hold(shared ? bytes : 2 * bytes);
      sorted = shared ? sorted : copy;
    }

    boolean hasPrefix(String start) {
      int at = Collections.binarySearch(sorted, start);
      return at >= 0 || (~at < sorted.size() && sorted.get(~at).startsWith(start));
    }

    boolean contains(String name) {
      return Collections.binarySearch(sorted, name) >= 0;
    }
  }

  Declarations(ApplicationSchema schema) {
    WorkMeter.hold(heapBytes(schema));
    this.schema = schema;
    suggestions =
        new Suggestions(
            schema.properties().stream()
                .map(one -> one.name().replace(BoundNames.KEYS, BoundNames.KEY))
                .toList());
    schema.properties().forEach(property -> property.defaultValue().ifPresent(defaults::scan));
  }

  public static Declarations of(ApplicationSchema schema) {
    return schema.dialect() == Dialect.SPRING
        ? new SpringDeclarations(schema)
        : new SmallRyeDeclarations(schema);
  }

  /**
   * Estimates the heap size of a schema and its indexes. The {@link Names} lists and the framework
   * settings that schemas share are counted elsewhere.
   */
  private static long heapBytes(ApplicationSchema schema) {
    long bytes = SCHEMA_BYTES + SECTION_BYTES * schema.runtime().sections().size();
    for (PropertySchema property : schema.properties()) {
      bytes +=
          PROPERTY_BYTES
              + 2L * property.name().length()
              + textBytes(property.javaType())
              + property.defaultValue().map(Declarations::textBytes).orElse(0L)
              + property.group().map(Declarations::textBytes).orElse(0L)
              + 3 * property.values().stream().mapToLong(Declarations::textBytes).sum()
              + 3 * property.constraints().stream().mapToLong(one -> textBytes(one.limit())).sum();
    }
    return bytes
        + Stream.of(
                List.of(schema.application(), schema.version()),
                schema.profiles(),
                schema.runtimeProfiles(),
                schema.mappings(),
                schema.unchecked())
            .flatMap(List::stream)
            .mapToLong(Declarations::textBytes)
            .sum();
  }

  private static long textBytes(String text) {
    return TEXT_BYTES + (text.chars().allMatch(one -> one <= 0xff) ? 1L : 2L) * text.length();
  }

  public ApplicationSchema schema() {
    return schema;
  }

  /**
   * Returns two lists of profiles: those that select the store's layers, such as {@code
   * config/shop,dev/}, and those that select names such as {@code %dev.port}.
   *
   * <p>An application can configure the two separately. Its schema records both, which applies if
   * {@code profiles} is the list that the schema was published with. Otherwise both lists equal
   * {@code profiles}.
   */
  StoredKey.Profiles activeUnder(List<String> profiles) {
    return new StoredKey.Profiles(
        profiles, profiles.equals(schema.profiles()) ? schema.runtimeProfiles() : profiles);
  }

  /** Returns the effective properties as the application with this schema reads them. */
  EffectiveConfig resolve(Application stored, List<String> profiles) {
    return stored.readAs(schema.dialect(), schema.documents()).resolve(activeUnder(profiles));
  }

  /** Returns the application and its version, for messages. */
  String label() {
    return ("application " + schema.application() + " " + schema.version()).strip();
  }

  /**
   * Whether one of the default values in this schema may contain a {@code ${...}} reference to the
   * property with this name.
   */
  boolean mayReferTo(String name) {
    return defaults.mayBeReferenced(name, schema.dialect());
  }

  /** Returns the names that default values refer to; empty if they may refer to any. */
  Optional<Set<String>> referencedByDefaults() {
    return defaults.referenced();
  }

  /**
   * Returns the property names, without list indexes, that the schema's default values refer to.
   * Returns empty if they cannot be determined.
   */
  Optional<Set<String>> rootsInDefaults() {
    return defaults.referencedRoots();
  }

  /**
   * Returns messages that say what the store cannot validate with this schema and why, such as "the
   * value of mail.port: the store does not know its type".
   */
  public List<String> unchecked() {
    List<String> all = new ArrayList<>(schema.unchecked());
    // A schema normally lists what cannot be validated, and why. One that was published by an
    // earlier client library does not, so derive those messages from its properties.
    boolean unexplained = all.isEmpty();
    if (unexplained && schema.provided().isEmpty()) {
      all.add("whether a ${...} reference is defined: the schema lacks the names in other sources");
    }
    for (PropertySchema property : schema.properties()) {
      if (unexplained && property.type() == ValueType.UNCHECKED) {
        all.add("the value of " + property.name() + ": the store does not know its type");
      } else if (new ValueRule(property, schema.rules()).skipsPattern()) {
        all.add("the pattern of " + property.name() + ": it is beyond RE2 syntax");
      }
    }
    if (all.size() > UNCHECKED_MAX) {
      String more = "and " + (all.size() - UNCHECKED_MAX) + " more";
      all.subList(UNCHECKED_MAX, all.size()).clear();
      all.add(more);
    }
    return all.stream().map(text -> Finding.shortened(text, UNCHECKED_CHARS_MAX)).toList();
  }

  /** Returns the declared name that an unknown one is probably a misspelling of. */
  Optional<String> nearest(String name) {
    return suggestions.nearest(name);
  }

  /** Returns the declared names without a wildcard. */
  abstract Set<String> exactNames();

  /**
   * Returns the schema's entries for a property or, for a list element, those for its list. There
   * are several if the application reads the property in several ways, such as with two types.
   */
  abstract List<PropertySchema> declarationsOf(String name);

  /** Whether a source with a higher priority than the store has a value. */
  abstract boolean isOverridden(String name);

  /**
   * Whether some code in the application sees a change of this property only after a restart. False
   * if another source overrides the store.
   */
  boolean needsRestart(String name) {
    return declarationsOf(name).stream().anyMatch(one -> one.is(Trait.RESTART_REQUIRED))
        && !isOverridden(name)
        && !LocalProperties.isSetting(name);
  }

  /** Whether a source with a lower priority than the store, such as a file, has a value. */
  abstract boolean hasOwnValue(String name);

  /** Whether the application has the OpenFeature provider, which reads all flag properties. */
  public boolean hasFlagProvider() {
    return declarationsOf(FlagDocument.PROPERTY).stream()
        .anyMatch(one -> one.javaType().contains("FlagdDocument"));
  }

  boolean readsAsFlag(String name) {
    return name.startsWith(FlagProperties.PREFIX) && hasFlagProvider();
  }

  /**
   * Whether the application is known to use a property with this name. For example, the schema
   * declares it, another of the application's config sources defines it, or it is a framework
   * setting.
   */
  public abstract boolean knows(String name);

  /** Whether the name is under the prefix of one of the application's configuration classes. */
  abstract boolean isInMapping(String name);

  /**
   * Whether the name has the prefix of a framework or of Holdfast, such as {@code spring.}, and is
   * not under one of the application's configuration classes.
   */
  abstract boolean isOfFramework(String name);

  abstract boolean isFixedAtBuildTime(String name);

  /**
   * Whether a value is certainly valid regardless of all other properties, given that no other
   * value refers to it.
   *
   * @param value a value without references; empty for a deletion
   */
  abstract boolean acceptsAlone(String name, Optional<String> value);

  /**
   * Returns the problems of the stored properties, and of those in {@code declared}, which are
   * checked even if they have no value.
   *
   * @param complete whether the schema was published for the active profiles. If not, it is unknown
   *     which properties the application's own files provide
   */
  abstract Set<Problem> problems(EffectiveConfig config, boolean complete, Set<String> declared);
}
