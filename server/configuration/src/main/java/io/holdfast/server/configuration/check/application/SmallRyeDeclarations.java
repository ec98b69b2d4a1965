package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.PackedNames;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.RuntimeSchema;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.application.PropertyProblems.Problem;
import java.util.ArrayList;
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

/** The schema of a MicroProfile application. Immutable. */
final class SmallRyeDeclarations extends Declarations {
  /** Matches the names that the framework itself reads, and may have defaults for. */
  private static final Pattern OF_RUNTIME =
      Pattern.compile(
          "(quarkus|mp|smallrye|holdfast)\\..*|.*[/.]mp-rest[/.].*"
              + "|(.*[/.])?(Asynchronous|Bulkhead|CircuitBreaker|Fallback|Retry|Timeout)[/.].*",
          Pattern.DOTALL);

  private static final Pattern LAST_INDEX = Pattern.compile("\\[\\d{1,9}]$");
  private static final Pattern PLAIN = Pattern.compile("[^*\"\\[]+");
  private static final Pattern NOT_IN_VARIABLES = Pattern.compile("[^A-Za-z0-9]");

  private final ApplicationSchema schema;
  private final Map<String, List<ValueRule>> exact = new LinkedHashMap<>();
  private final NamePatterns<ValueRule> wildcards = new NamePatterns<>();
  private final NamePatterns<String> listRoots = new NamePatterns<>();

  /**
   * The required properties of each optional group, map entry or list element, by a pattern that
   * matches all names in it.
   */
  private final NamePatterns<List<PropertySchema>> groups = new NamePatterns<>();

  /**
   * The prefixes of the application's config mappings, each with a final dot, such as {@code
   * mail.}. A prefix below another one, such as {@code mail.smtp.}, is left out.
   */
  private final NavigableSet<String> mappings = new TreeSet<>();

  private final Names overridden;
  private final Names provided;
  private final Names defined;
  private final List<String> providedInEntries;

  SmallRyeDeclarations(ApplicationSchema schema) {
    super(schema);
    this.schema = schema;
    Map<String, List<PropertySchema>> required = new LinkedHashMap<>();
    Set<String> lists = new HashSet<>();
    for (PropertySchema property : schema.properties()) {
      ValueRule rule = new ValueRule(property, schema.rules());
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
    overridden = new Names(schema.overridden());
    defined = new Names(schema.defined());
    provided = new Names(schema.provided().orElse(List.of()));
    providedInEntries =
        PackedNames.of(
            provided.sorted().stream()
                .filter(name -> PLAIN.matcher(name).matches() && !requiredWith(name).isEmpty())
                .filter(name -> !exact.containsKey(name))
                .toList());
    providedInEntries.forEach(name -> WorkMeter.hold(Integer.BYTES + 2L * name.length()));
  }

  /**
   * Returns the names that lower-priority sources, such as the application's own files, set inside
   * a map entry with required properties. For example, setting {@code servers.a.port} creates the
   * entry {@code servers.a}, whose required {@code servers.a.host} must then be set too.
   */
  List<String> providedInEntries() {
    return providedInEntries;
  }

  @Override
  Set<String> exactNames() {
    return exact.keySet();
  }

  /**
   * Whether setting or removing this property can change the validity of others, as when it
   * activates an optional group with required properties.
   */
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
        ? schema
            .runtime()
            .find(name)
            .map(one -> new ValueRule(one.property(), schema.rules()))
            .stream()
            .toList()
        : rules;
  }

  /** Returns an ID that all aliases of one framework setting share, or 0 for any other name. */
  int aliasesOf(String name) {
    return schema.runtime().find(name).map(RuntimeSchema.Setting::aliases).orElse(0);
  }

  @Override
  boolean isFixedAtBuildTime(String name) {
    return rulesOf(name.endsWith("]") ? ListNames.root(name) : name).stream()
        .anyMatch(rule -> rule.property().is(Trait.BUILD_TIME));
  }

  /**
   * Returns the name under which the schema would declare a property. For an element of a declared
   * list, such as {@code hosts[0]}, that is the list's name, {@code hosts}. Any other name is
   * returned unchanged.
   */
  String declaredName(String name) {
    if (!name.endsWith("]")) {
      return name;
    }
    String list = LAST_INDEX.matcher(name).replaceFirst("");
    return rulesOf(list).stream().anyMatch(rule -> rule.property().is(Trait.LIST)) ? list : name;
  }

  /**
   * Whether this is the name of a list whose elements are declared by index, such as {@code
   * servers} for {@code servers[*].host}.
   */
  boolean isListOfGroups(String name) {
    return !listRoots.matching(name).isEmpty();
  }

  /**
   * Returns the required properties of each optional group, map entry or list element that contains
   * this property.
   */
  List<List<PropertySchema>> requiredWith(String name) {
    return groups.matching(declaredName(name));
  }

  Optional<String> defaultOf(String name) {
    return rulesOf(name).stream()
        .flatMap(rule -> rule.property().defaultValue().stream())
        .findFirst();
  }

  @Override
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
    // Also look up the declared name with its wildcards, such as servers.*.port, because a default
    // in a @ConfigMapping applies to every map key and list index.
    return provided.contains(name)
        || rulesOf(name).stream().anyMatch(rule -> provided.contains(rule.property().name()));
  }

  /**
   * Whether a config source that the store overrides, such as the application's own files, defines
   * a property with exactly this name. Wildcards are not matched.
   */
  boolean lists(String name) {
    return provided.contains(name);
  }

  /**
   * Whether this property may get a value from outside the store, such as from the application's
   * own files or a framework default. Always true if the schema does not list what other sources
   * define.
   */
  boolean mayBeProvided(String name) {
    return schema.provided().isEmpty() || isProvided(name) || OF_RUNTIME.matcher(name).matches();
  }

  @Override
  boolean hasOwnValue(String name) {
    // The schema lists the runtime's settings in the application's files only as defined.
    return isProvided(name) || (defined.contains(name) && OF_RUNTIME.matcher(name).matches());
  }

  @Override
  public boolean knows(String name) {
    return !rulesOf(declaredName(name)).isEmpty()
        || isListOfGroups(name)
        || provided.contains(name)
        || defined.contains(name)
        || readsAsFlag(name)
        || OF_RUNTIME.matcher(name).matches()
        || isOverridden(name);
  }

  @Override
  boolean isOfFramework(String name) {
    return OF_RUNTIME.matcher(name).matches() && !isInMapping(name);
  }

  @Override
  boolean isInMapping(String name) {
    String mapping = mappings.floor(name);
    return mapping != null && name.startsWith(mapping);
  }

  @Override
  List<PropertySchema> declarationsOf(String name) {
    return rulesOf(declaredName(name)).stream().map(ValueRule::property).toList();
  }

  @Override
  Set<Problem> problems(EffectiveConfig config, boolean complete, Set<String> declared) {
    return PropertyProblems.of(config, this, complete, declared);
  }

  @Override
  boolean acceptsAlone(String name, Optional<String> value) {
    return !isListOfGroups(name)
        && !isFixedAtBuildTime(name)
        && (value.isEmpty() ? rulesOf(name).isEmpty() : accepts(name, value.get()));
  }

  private boolean accepts(String name, String value) {
    List<ValueRule> rules = rulesOf(name);
    for (ValueRule rule : rules) {
      if (rule.check(value).isPresent() || rule.isReadAsFalse(value)) {
        return false;
      }
    }
    return rules.isEmpty() ? !isInMapping(name) : requiredWith(name).isEmpty();
  }
}
