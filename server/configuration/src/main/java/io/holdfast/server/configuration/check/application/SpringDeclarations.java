package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.BoundNames;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.ValueType;
import io.holdfast.server.configuration.check.application.PropertyProblems.Problem;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The schema of a Spring Boot application. */
final class SpringDeclarations extends Declarations {
  /**
   * The prefixes under which Spring Boot and its libraries read more names than their metadata
   * lists.
   */
  private static final Set<String> OF_FRAMEWORK =
      Set.of("spring", "server", "management", "logging", "info", "holdfast");

  private final Map<String, List<ValueRule>> exact = new LinkedHashMap<>();
  private final SpringPatterns<ValueRule> rules = new SpringPatterns<>();

  /** The required properties of each nested object, by the name of that object. */
  private final SpringPatterns<PropertySchema> members = new SpringPatterns<>();

  private final SpringPatterns<String> mappings = new SpringPatterns<>();
  private final Names overridden;
  private final Names provided;
  private final Names defined;

  SpringDeclarations(ApplicationSchema schema) {
    super(schema);
    for (PropertySchema property : schema.properties()) {
      ValueRule rule = ruleOf(property);
      rules.add(property.name(), rule);
      if (!property.name().contains("*")
          && (property.type() != ValueType.GROUP || property.is(Trait.LIST))) {
        exact.computeIfAbsent(property.name(), first -> new ArrayList<>(1)).add(rule);
      }
      if (property.is(Trait.REQUIRED)) {
        property.group().ifPresent(group -> members.add(group, property));
      }
    }
    schema.mappings().forEach(prefix -> mappings.add(prefix + "." + BoundNames.KEYS, prefix));
    overridden = letters(schema.overridden());
    defined = letters(schema.defined());
    provided = letters(schema.provided().orElse(List.of()));
  }

  private static Names letters(List<String> names) {
    return new Names(names.stream().map(SpringNames::letters).toList());
  }

  private static ValueRule ruleOf(PropertySchema property) {
    return new ValueRule(property, SpringValues.conversionOf(property));
  }

  @Override
  Set<String> exactNames() {
    return exact.keySet();
  }

  List<ValueRule> rulesOfExact(String name) {
    return exact.get(name);
  }

  /**
   * Returns the value checks for a name that Spring's binder reads. {@code elements} are the
   * segments of the name.
   */
  List<ValueRule> boundAt(List<String> elements) {
    List<ValueRule> found = rules.matching(elements);
    found.removeIf(rule -> rule.property().is(Trait.PLACEHOLDER));
    if (found.isEmpty()) {
      schema().runtime().findBound(elements).ifPresent(one -> found.add(ruleOf(one.property())));
    }
    return found;
  }

  List<PropertySchema> requiredIn(List<String> group) {
    return members.matching(group);
  }

  /**
   * Returns the value checks for a property: those of Spring's binder, and those of each
   * placeholder that would resolve to this spelling of the name.
   */
  private List<ValueRule> rulesOf(String name, List<String> elements) {
    List<ValueRule> found = boundAt(elements);
    for (ValueRule rule : rules.matching(elements)) {
      String declared = rule.property().name();
      if (rule.property().is(Trait.PLACEHOLDER)
          && (declared.equals(name) || SpringNames.isCanonical(declared))) {
        found.add(rule);
      }
    }
    return found;
  }

  @Override
  List<PropertySchema> declarationsOf(String name) {
    List<String> elements = BoundNames.elements(name);
    List<ValueRule> found = rulesOf(name, elements);
    int last = elements.size() - 1;
    if (last > 0 && SpringNames.isIndex(elements.get(last))) {
      boundAt(elements.subList(0, last)).stream()
          .filter(rule -> rule.property().is(Trait.LIST))
          .forEach(found::add);
    }
    return found.stream().map(ValueRule::property).toList();
  }

  /** Whether any spelling of a name, or of its list, is declared a secret. */
  boolean isSecret(String name) {
    return Stream.of(name, Dialect.SPRING.root(name))
        .flatMap(one -> rules.matching(BoundNames.elements(one)).stream())
        .anyMatch(rule -> rule.property().is(Trait.SECRET));
  }

  /**
   * Returns the value that the application's own files give a property, if the schema records it.
   */
  Optional<String> packaged(String name) {
    return rules.matching(BoundNames.elements(name)).stream()
        .map(ValueRule::property)
        .filter(one -> one.is(Trait.PACKAGED))
        .flatMap(one -> one.defaultValue().stream())
        .findFirst();
  }

  @Override
  boolean isOverridden(String name) {
    return overridden.contains(SpringNames.letters(name));
  }

  /**
   * Whether a property source above the store sets this list or its first element. Spring takes a
   * whole list from one source, so all stored elements are then ignored.
   */
  boolean isListOverridden(String name) {
    return isOverridden(name) || overridden.hasPrefix(SpringNames.letters(name) + "0");
  }

  boolean isProvided(String name) {
    return provided.contains(SpringNames.letters(name));
  }

  /**
   * Whether a Spring property source other than the store, such as the application's own files, may
   * set this property or one below it, such as {@code mail.host} for {@code mail}.
   */
  boolean mayBeElsewhere(String name) {
    String start = SpringNames.letters(name);
    return schema().provided().isEmpty()
        || provided.hasPrefix(start)
        || overridden.hasPrefix(start);
  }

  @Override
  boolean hasOwnValue(String name) {
    return isProvided(name);
  }

  @Override
  public boolean knows(String name) {
    return !declarationsOf(name).isEmpty()
        || isProvided(name)
        || defined.contains(SpringNames.letters(name))
        || readsAsFlag(name)
        || isOverridden(name)
        || isOfFramework(name);
  }

  @Override
  boolean isOfFramework(String name) {
    return !isInMapping(name)
        && BoundNames.elements(name).stream().limit(1).anyMatch(OF_FRAMEWORK::contains);
  }

  @Override
  boolean isInMapping(String name) {
    return !mappings.matching(BoundNames.elements(name)).isEmpty();
  }

  @Override
  boolean isFixedAtBuildTime(String name) {
    return false;
  }

  @Override
  Optional<String> nearest(String name) {
    return super.nearest(name)
        .or(
            () ->
                super.nearest(
                    name.replaceAll("(?<=[a-z0-9])(?=[A-Z])|_", "-").toLowerCase(Locale.ROOT)));
  }

  @Override
  boolean acceptsAlone(String name, Optional<String> value) {
    List<String> elements = BoundNames.elements(name);
    for (int depth = 0; depth < elements.size(); depth++) {
      List<String> start = elements.subList(0, depth);
      if (SpringNames.isIndex(elements.get(depth))
          || !requiredIn(start).isEmpty()
          || rules.matching(start).stream().anyMatch(rule -> rule.property().is(Trait.CLOSED))) {
        return false;
      }
    }
    // Apply the rules that are declared for any spelling of the name, because in Spring a value
    // also overrides differently spelled names in lower layers.
    Set<ValueRule> all = new HashSet<>(rules.matching(elements));
    all.addAll(boundAt(elements));
    return !name.contains("\"")
        && (all.isEmpty()
            ? !isInMapping(name)
            : value
                .filter(
                    text ->
                        !text.isBlank()
                            && all.stream()
                                .allMatch(
                                    rule ->
                                        SpringProblems.codeIn(rule, text).isEmpty()
                                            && SpringProblems.check(rule, text, true).isEmpty()))
                .isPresent());
  }

  @Override
  Set<Problem> problems(EffectiveConfig config, boolean complete, Set<String> declared) {
    return new SpringProblems(config, this, complete).find(declared);
  }
}
