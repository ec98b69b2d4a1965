package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.Secrets;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.ValueRules;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.rule.Finding;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the properties that one version of an application would reject. */
final class PropertyProblems {
  /**
   * A problem with one property.
   *
   * @param rule the message without the property's name, such as "must not be empty"
   * @param value distinguishes one invalid value from another; never shown
   * @param advisory whether it is uncertain that the application reads the property
   */
  record Problem(String name, String rule, String value, boolean advisory) {
    Problem {
      WorkMeter.hold(PROBLEM_BYTES + name.length() + rule.length());
    }

    Problem(String name, String rule, String value) {
      this(name, rule, value, false);
    }

    /**
     * Whether this is only a warning, because the application accepts the property or may do so.
     */
    boolean isUnchecked() {
      return rule.equals(UNCHECKED) || topic() != Finding.Topic.OTHER;
    }

    Finding.Topic topic() {
      if (advisory) {
        return Finding.Topic.ADVISORY;
      }
      return rule.equals(Finding.READ_AS_FALSE)
          ? Finding.Topic.UNKNOWN_BOOLEAN
          : Finding.Topic.OTHER;
    }

    @Override
    public String toString() {
      return name + " " + rule + (advisory ? Finding.IF_READ : "");
    }
  }

  private static final long PROBLEM_BYTES = 150;
  static final String UNCHECKED =
      "was not checked, because it depends on a layer that was not read";
  static final String CIRCULAR = "has a circular or too deeply nested ${...}";
  static final String REQUIRED = "is required, and has no value in any other place";

  private final EffectiveConfig config;
  private final SmallRyeDeclarations declarations;
  private final Expansion expansion;
  private final boolean complete;
  private final Set<List<String>> checkedGroups = new HashSet<>();
  private final Set<String> storedLists = new HashSet<>();
  private final Set<Problem> problems = new LinkedHashSet<>();

  private PropertyProblems(
      EffectiveConfig config, SmallRyeDeclarations declarations, boolean complete) {
    this.config = config;
    this.declarations = declarations;
    this.expansion = new Expansion(config, declarations);
    this.complete = complete;
  }

  static Set<Problem> of(
      EffectiveConfig config,
      SmallRyeDeclarations declarations,
      boolean complete,
      Set<String> declared) {
    PropertyProblems check = new PropertyProblems(config, declarations, complete);
    Set<String> names = new LinkedHashSet<>(declared);
    List<String> stored = config.names();
    stored.forEach(name -> names.add(declarations.declaredName(name)));
    // A framework setting can have several names (aliases), of which the application reads only
    // one. If more than one is in use, the setting is not checked. So count the names in use for
    // each setting, by its alias ID. ID 0 stands for all names that have no alias.
    Map<Integer, Integer> aliases = new HashMap<>();
    names.forEach(name -> aliases.merge(declarations.aliasesOf(name), 1, Integer::sum));
    aliases.put(0, 1);
    for (String name : names) {
      List<ValueRule> rules = declarations.rulesOf(name);
      if (!rules.isEmpty()
          && !declarations.isOverridden(name)
          && aliases.get(declarations.aliasesOf(name)) == 1) {
        rules.forEach(rule -> check.check(name, rule));
      }
    }
    if (complete) {
      stored.stream()
          .flatMap(name -> ListNames.elements(name).stream())
          .filter(ListNames.Element::first)
          .forEach(element -> check.storedLists.add(element.list()));
      Stream.concat(stored.stream(), declarations.providedInEntries().stream())
          .filter(name -> !declarations.rulesOf(declarations.declaredName(name)).isEmpty())
          .forEach(check::checkGroups);
    }
    return check.problems;
  }

  private void check(String name, ValueRule rule) {
    PropertySchema property = rule.property();
    ValueRules rules = declarations.schema().rules();
    boolean indexed = rules.isSmallRye() && property.is(Trait.LIST) && !property.is(Trait.ARRAY);
    List<String> elements = indexed ? config.elementsOf(name) : List.of();
    Optional<String> stored = raw(name);
    if (rules == ValueRules.HELIDON
        && property.is(Trait.LIST)
        && stored.orElse("").isEmpty()
        && raw(name + ".0").isPresent()) {
      // The list has no value of its own, so Helidon reads its elements from properties such as
      // hosts.0 and hosts.1. Elements in that form are not validated.
      return;
    }
    if (!elements.isEmpty()) {
      for (String element : elements) {
        checkValue(element, raw(element).orElseThrow(), rule, false);
      }
      rule.checkSize(elements.size())
          .filter(
              text ->
                  elements.contains(name + "[0]")
                      || (complete
                          && !declarations.mayBeProvided(name + "[0]")
                          && config.isCertain(name + "[0]")))
          .ifPresent(text -> problems.add(new Problem(name, text, elements.toString())));
    } else if (stored.isPresent()) {
      checkValue(name, stored.get(), rule, true);
    } else if (complete && property.is(Trait.REQUIRED) && property.group().isEmpty()) {
      missing(name, REQUIRED);
    } else if (complete && property.group().isEmpty()) {
      property
          .defaultValue()
          .filter(value -> value.contains("${"))
          .ifPresent(value -> checkValue(name, value, rule, true));
    }
  }

  private void missing(String name, String rule) {
    problems.add(new Problem(name, config.isCertain(name) ? rule : UNCHECKED, ""));
  }

  private Optional<String> raw(String name) {
    return config.winner(name).map(claim -> claim.property().value());
  }

  private void checkValue(String name, String raw, ValueRule rule, boolean whole) {
    Expansion.Result result = expansion.expand(raw);
    if (result instanceof Expansion.Text text) {
      String after = text.value().equals(raw) ? "" : " after ${...} is expanded";
      (whole ? rule.check(text.value()) : rule.checkElement(text.value(), false))
          .map(broken -> broken + after)
          .or(
              () ->
                  Optional.of(Finding.READ_AS_FALSE)
                      .filter(any -> rule.isReadAsFalse(text.value())))
          .ifPresent(broken -> problems.add(new Problem(name, broken, text.value())));
    } else if (result instanceof Expansion.Unread) {
      problems.add(new Problem(name, UNCHECKED, raw));
    } else if (result instanceof Expansion.Circular) {
      problems.add(new Problem(name, CIRCULAR, raw));
    } else if (result instanceof Expansion.Undefined undefined
        && complete
        && !(whole && rule.property().is(Trait.MAY_BE_EMPTY))) {
      problems.add(undefined(config, name, raw, rule, undefined));
    }
  }

  static Problem undefined(
      EffectiveConfig config,
      String name,
      String raw,
      ValueRule rule,
      Expansion.Undefined undefined) {
    // Name the undefined property in the message only if that cannot reveal part of a secret.
    boolean shown =
        raw.contains("${" + undefined.name())
            && !rule.property().is(Trait.SECRET)
            && !Secrets.isName(name)
            && !config.isMarkedSecret(name)
            && !Secrets.isIn(raw.replace("${" + undefined.name(), ""));
    String reference = shown ? "${" + undefined.name() + "}" : "a property";
    return new Problem(name, "refers to " + reference + ", which has no value", raw);
  }

  /**
   * Checks that each optional group, map entry or list element that contains this property also has
   * all its required properties.
   */
  private void checkGroups(String present) {
    for (List<PropertySchema> members : declarations.requiredWith(present)) {
      String group = members.get(0).group().orElseThrow();
      List<String> segments = PropertyName.segments(present);
      int depth = Math.min(PropertyName.segments(group).size(), segments.size());
      String start = String.join(".", segments.subList(0, depth));
      if (checkedGroups.add(List.of(group, start))) {
        members.forEach(
            member -> checkMember(start + member.name().substring(group.length()), group, start));
      }
    }
  }

  private boolean mayBeElsewhere(String name, String group) {
    return name.contains("*")
        || declarations.isOverridden(name)
        || (group.contains("*") && declarations.mayBeProvided(name) && !isReplaced(name));
  }

  /**
   * Whether a list element that the application's own files define is hidden, because the store
   * sets the same list. An element that is a {@code @ConfigMapping} default is never hidden.
   */
  private boolean isReplaced(String name) {
    return declarations.lists(name)
        && ListNames.elements(name).stream()
            .map(ListNames.Element::list)
            .anyMatch(storedLists::contains);
  }

  private void checkMember(String name, String group, String start) {
    WorkMeter.hold(PROBLEM_BYTES + name.length());
    if (!mayBeElsewhere(name, group)
        && config.winner(name).isEmpty()
        && config.elementsOf(name).isEmpty()) {
      missing(name, "is required when " + start + " is set");
    }
  }
}
