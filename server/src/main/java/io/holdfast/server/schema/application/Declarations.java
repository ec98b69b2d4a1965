package io.holdfast.server.schema.application;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.PackedNames;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.RuntimeSchema;
import io.holdfast.formats.schema.ValueType;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.schema.rule.Finding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One published schema, indexed by property name. Immutable. */
public final class Declarations {
  /** The runtime reads these, and has defaults for them. */
  private static final Pattern OF_RUNTIME =
      Pattern.compile(
          "(quarkus|mp|smallrye|holdfast)\\..*|.*[/.]mp-rest[/.].*"
              + "|(.*[/.])?(Asynchronous|Bulkhead|CircuitBreaker|Fallback|Retry|Timeout)[/.].*",
          Pattern.DOTALL);

  private static final Pattern LAST_INDEX = Pattern.compile("\\[\\d{1,9}]$");
  private static final Pattern NOT_IN_VARIABLES = Pattern.compile("[^A-Za-z0-9]");

  private static final long SCHEMA_BYTES = 2_000;
  private static final long SECTION_BYTES = 48;
  private static final long PROPERTY_BYTES = 450;
  private static final long TEXT_BYTES = 56;
  private static final int UNCHECKED_MAX = 50;
  private static final int UNCHECKED_CHARS_MAX = 1_000;

  private final ApplicationSchema schema;
  private final Map<String, List<ValueRule>> exact = new LinkedHashMap<>();
  private final NamePatterns<ValueRule> wildcards = new NamePatterns<>();
  private final NamePatterns<String> listRoots = new NamePatterns<>();

  /** The required members of each group, by the names in that group. */
  private final NamePatterns<List<PropertySchema>> groups = new NamePatterns<>();

  /** With a final dot, and without those inside another one. */
  private final NavigableSet<String> mappings = new TreeSet<>();

  private final Suggestions suggestions;
  private final Dependencies defaults;
  private final Names overridden;
  private final Names provided;

  /** Shares the schema's list if that is sorted, as the library writes it. */
  private record Names(List<String> sorted) {
    Names {
      List<String> copy = PackedNames.of(sorted.stream().sorted().toList());
      long bytes = textBytes(String.join("", copy)) + (long) Integer.BYTES * copy.size();
      boolean shared = copy.equals(sorted);
      WorkMeter.hold(shared ? bytes : 2 * bytes);
      sorted = shared ? sorted : copy;
    }

    boolean contains(String name) {
      return Collections.binarySearch(sorted, name) >= 0;
    }
  }

  public Declarations(ApplicationSchema schema) {
    WorkMeter.hold(heapBytes(schema));
    this.schema = schema;
    Map<String, List<PropertySchema>> required = new LinkedHashMap<>();
    Set<String> lists = new HashSet<>();
    for (PropertySchema property : schema.properties()) {
      ValueRule rule = new ValueRule(property);
      if (property.name().contains("*")) {
        wildcards.add(property.name(), rule);
      } else {
        exact.computeIfAbsent(property.name(), name -> new ArrayList<>(1)).add(rule);
      }
      property
          .group()
          .filter(any -> property.is(Trait.REQUIRED))
          .ifPresent(
              group -> required.computeIfAbsent(group, first -> new ArrayList<>()).add(property));
      if (property.name().contains("[")) {
        lists.add(ListNames.root(property.name()));
      }
    }
    lists.forEach(root -> listRoots.add(root, root));
    required.forEach((group, members) -> groups.add(group + ".*", members));
    for (String mapping : new TreeSet<>(schema.mappings())) {
      if (!isInMapping(mapping)) {
        mappings.add(mapping + ".");
      }
    }
    suggestions = new Suggestions(schema.properties().stream().map(PropertySchema::name).toList());
    defaults = Dependencies.ofDefaults(schema);
    overridden = new Names(schema.overridden());
    provided = new Names(schema.provided().orElse(List.of()));
  }

  /**
   * About what a schema and its indexes take, without its runtime's sections and its {@link Names}.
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

  /** Where these are the schema's profiles, its runtime may select names by other ones. */
  StoredKey.Profiles activeUnder(List<String> profiles) {
    return new StoredKey.Profiles(
        profiles, profiles.equals(schema.profiles()) ? schema.runtimeProfiles() : profiles);
  }

  /** The application and its version, for messages. */
  String label() {
    return ("application " + schema.application() + " " + schema.version()).strip();
  }

  /** The declared names without a wildcard. */
  Set<String> exactNames() {
    return exact.keySet();
  }

  /** Whether a default value may refer to this name. */
  boolean mayReferTo(String name) {
    return defaults.mayBeReferenced(name);
  }

  /** The roots that default values refer to; empty if those are not known. */
  Optional<Set<String>> rootsInDefaults() {
    return defaults.referencedRoots();
  }

  /** Whether it matters to the check of other names that this one has a value. */
  boolean affectsOthersByPresence(String name) {
    String declared = declaredName(name);
    return aliasesOf(declared) != 0
        || !requiredWith(name).isEmpty()
        || rulesOf(declared).stream().anyMatch(rule -> rule.property().group().isPresent());
  }

  List<ValueRule> rulesOf(String name) {
    List<ValueRule> rules = exact.get(name);
    if (rules == null) {
      rules = wildcards.matching(name);
    }
    return rules.isEmpty()
        ? schema.runtime().find(name).map(one -> new ValueRule(one.property())).stream().toList()
        : rules;
  }

  /** Equal for the names that stand for one setting of the runtime; 0 for any other name. */
  int aliasesOf(String name) {
    return schema.runtime().find(name).map(RuntimeSchema.Setting::aliases).orElse(0);
  }

  boolean isFixedAtBuildTime(String name) {
    return rulesOf(name.endsWith("]") ? ListNames.root(name) : name).stream()
        .anyMatch(rule -> rule.property().is(Trait.BUILD_TIME));
  }

  /** The checks that cannot be made, each with its reason. */
  public List<String> unchecked() {
    List<String> all = new ArrayList<>(schema.unchecked());
    // Earlier releases of the library give no reasons.
    boolean unexplained = all.isEmpty();
    if (unexplained && schema.provided().isEmpty()) {
      all.add("whether a ${...} reference is defined: the schema lacks the names in other sources");
    }
    for (PropertySchema property : schema.properties()) {
      if (unexplained && property.type() == ValueType.UNCHECKED) {
        all.add("the value of " + property.name() + ": the store does not know its type");
      } else if (new ValueRule(property).skipsPattern()) {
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

  /** The list that a name is an element of, if that is declared as one; otherwise the name. */
  String declaredName(String name) {
    if (!name.endsWith("]")) {
      return name;
    }
    String list = LAST_INDEX.matcher(name).replaceFirst("");
    return rulesOf(list).stream().anyMatch(rule -> rule.property().is(Trait.LIST)) ? list : name;
  }

  /** Whether a value for this name replaces declared elements of a list. */
  boolean isListOfGroups(String name) {
    return !listRoots.matching(name).isEmpty();
  }

  /** The required members of each group that the name is in. */
  List<List<PropertySchema>> requiredWith(String name) {
    return groups.matching(name);
  }

  Optional<String> defaultOf(String name) {
    return rulesOf(name).stream()
        .flatMap(rule -> rule.property().defaultValue().stream())
        .findFirst();
  }

  /** Whether a source with a higher priority than the store has a value. */
  boolean isOverridden(String name) {
    if (overridden.sorted().isEmpty()) {
      return false;
    }
    String variable = NOT_IN_VARIABLES.matcher(name).replaceAll("_");
    return overridden.contains(name)
        || overridden.contains(variable)
        || overridden.contains(variable.toUpperCase(Locale.ROOT));
  }

  /** Whether a source with a lower priority than the store is known to have a value. */
  boolean isProvided(String name) {
    // The default of a mapping applies to every map key and list index.
    return provided.contains(name)
        || rulesOf(name).stream().anyMatch(rule -> provided.contains(rule.property().name()));
  }

  /** Whether a source other than the store has a value, or could have one. */
  boolean mayBeProvided(String name) {
    return schema.provided().isEmpty() || isProvided(name) || OF_RUNTIME.matcher(name).matches();
  }

  /** Whether anything shows that the application reads this name. */
  public boolean knows(String name) {
    return !rulesOf(declaredName(name)).isEmpty()
        || isListOfGroups(name)
        || provided.contains(name)
        || OF_RUNTIME.matcher(name).matches()
        || isOverridden(name);
  }

  /** Whether the application reports this name if nothing reads it. */
  boolean isInMapping(String name) {
    String mapping = mappings.floor(name);
    return mapping != null && name.startsWith(mapping);
  }

  /** The declared name that an unknown one is probably a misspelling of. */
  Optional<String> nearest(String name) {
    return suggestions.nearest(name);
  }
}
