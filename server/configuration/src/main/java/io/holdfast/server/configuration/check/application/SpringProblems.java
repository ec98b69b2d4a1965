package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.keys.SpelText;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.schema.BoundNames;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.ValueType;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.application.PropertyProblems.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the properties that one version of a Spring application would reject. Each object is used
 * once.
 */
final class SpringProblems {
  private static final long NODE_BYTES = 300;
  private static final long ELEMENT_BYTES = 64;

  /**
   * The SpEL text to put before and after a value, to test whether the value would run as code
   * inside a {@code @Value} expression. The map's key says where the placeholder stands in that
   * expression: in <code>#{'${name}'}</code>, for example, it is inside single quotes. A value that
   * is used as an operand is wrapped in a SpEL inline list, which accepts any type.
   */
  private static final Map<Trait, List<String>> SURROUNDINGS =
      Map.of(
          Trait.NO_EXPRESSION, List.of("", ""),
          Trait.OPERAND, List.of("#{{", "}}"),
          Trait.SINGLE_QUOTED, List.of("#{' ", " '}"),
          Trait.DOUBLE_QUOTED, List.of("#{\" ", " \"}"));

  /** A node in the tree of stored names: a whole name, or a prefix of several. */
  private static final class Node {
    final List<String> path;

    /** The first stored property at or below this node. */
    final StoredClaim first;

    final Map<String, Node> children = new LinkedHashMap<>();
    Optional<StoredClaim> claim = Optional.empty();

    /** The stored values of this name in all spellings, such as {@code a-b} and {@code ab}. */
    final List<StoredClaim> spellings = new ArrayList<>(1);

    /**
     * Whether Spring's configuration binder would use a value at or below this property name, even
     * if only to reject it as invalid.
     */
    boolean bound;

    Node(List<String> path, StoredClaim first) {
      WorkMeter.hold(NODE_BYTES);
      this.path = path;
      this.first = first;
    }

    String name() {
      return claim
          .map(StoredClaim::name)
          .orElseGet(
              () -> BoundNames.join(BoundNames.split(first.name()).limit(path.size()).toList()));
    }

    /**
     * Returns the stored values that Spring would bind to a declared property. If the exact
     * declared name is stored, the binder prefers it. Otherwise all spellings are returned, because
     * in a map {@code a-b} and {@code ab} would be separate entries.
     */
    List<StoredClaim> readBy(ValueRule rule) {
      return spellings.stream()
          .filter(one -> one.name().equals(rule.property().name()))
          .findFirst()
          .map(List::of)
          .orElse(spellings);
    }
  }

  private final EffectiveConfig config;
  private final SpringDeclarations declarations;
  private final boolean complete;
  private final SpringExpansion strict;
  private final SpringExpansion lenient;
  private final SpringExpansion expressions;
  private final Map<String, Node> roots = new LinkedHashMap<>();
  private final Set<Problem> problems = new LinkedHashSet<>();

  SpringProblems(EffectiveConfig config, SpringDeclarations declarations, boolean complete) {
    this.config = config;
    this.declarations = declarations;
    this.complete = complete;
    strict =
        new SpringExpansion(
            config, declarations, SpringExpansion.Mode.STRICT, complete, name -> false);
    expressions =
        new SpringExpansion(
            config, declarations, SpringExpansion.Mode.STORED_EXPRESSIONS, complete, name -> false);
    lenient =
        new SpringExpansion(
            config, declarations, SpringExpansion.Mode.LENIENT, complete, name -> false);
  }

  Set<Problem> find(Set<String> declared) {
    config.bindable().forEach(this::add);
    roots.values().forEach(root -> bind(root, false, false));
    for (String name : declared) {
      declarations.rulesOfExact(name).forEach(rule -> checkDeclared(name, rule));
    }
    return problems;
  }

  private void add(StoredClaim claim) {
    List<String> elements = BoundNames.elements(claim.name());
    Map<String, Node> level = roots;
    for (int depth = 1; depth <= elements.size(); depth++) {
      List<String> path = elements.subList(0, depth);
      Node node = level.computeIfAbsent(path.get(depth - 1), first -> new Node(path, claim));
      if (depth == elements.size()) {
        node.claim = Optional.of(claim);
        node.spellings.add(claim);
      }
      level = node.children;
    }
  }

  /** Whether the store has a value, even an empty one, that Spring binds at or below a name. */
  private boolean isStored(List<String> elements) {
    Map<String, Node> level = roots;
    boolean stored = false;
    for (String element : elements) {
      Node node = level.get(element);
      if (node == null) {
        return false;
      }
      stored = node.bound || node.claim.isPresent();
      level = node.children;
    }
    return stored;
  }

  /**
   * Checks a property that the schema declares. If it is stored and read by a placeholder, the
   * stored value is checked. If it is not stored, it must not be required, and its default must be
   * valid. A stored value that is bound to a configuration class is checked by {@link #bind}
   * instead.
   */
  private void checkDeclared(String name, ValueRule rule) {
    PropertySchema property = rule.property();
    boolean placeholder = property.is(Trait.PLACEHOLDER);
    if (declarations.isOverridden(name)
        || (!placeholder
            && (isStored(BoundNames.pattern(name))
                || (property.is(Trait.LIST) && declarations.isListOverridden(name))))) {
      return;
    }
    List<StoredClaim> stored = placeholder ? config.candidatesFor(name) : List.of();
    if (!stored.isEmpty()) {
      stored.forEach(one -> checkStored(one, rule));
    } else if (complete && property.is(Trait.REQUIRED) && property.group().isEmpty()) {
      addIfWhole(name, PropertyProblems.REQUIRED);
    } else if (complete && config.isWhole()) {
      property
          .defaultValue()
          .filter(value -> placeholder || property.is(Trait.PACKAGED))
          .filter(
              value ->
                  !property.is(Trait.NO_EXPRESSION)
                      || !hasCode(name, expressions.harmless(value), rule))
          .ifPresent(value -> checkValue(name, value, rule, true));
    }
  }

  /** Checks the stored value of a placeholder. */
  private void checkStored(StoredClaim claim, ValueRule rule) {
    StoredProperty stored = claim.property();
    boolean isWhole = rule.property().is(Trait.NO_EXPRESSION);
    if (isWhole && stored.isLiteral()) {
      checkText(rule, stored.text(), true)
          .ifPresent(broken -> problems.add(new Problem(claim.name(), broken, stored.text())));
    } else if ((stored.isLiteral() && !rule.property().is(Trait.OPERAND))
        || !hasCode(claim.name(), expressions.textOf(stored), rule)) {
      checkValue(claim.name(), stored.value(), rule, true);
    }
  }

  /**
   * Adds a problem and returns true if a value has SpEL code that the application would refuse to
   * evaluate.
   */
  private boolean hasCode(String name, String raw, ValueRule rule) {
    if (SURROUNDINGS.keySet().stream().noneMatch(rule.property()::is)) {
      return false;
    }
    Expansion.Result result = expressions.expand(raw);
    Optional<String> problem = Optional.empty();
    if (result instanceof Expansion.Text text) {
      problem = codeIn(rule, text.value());
    } else if (result instanceof Expansion.Sample sample) {
      problem = codeIn(rule, sample.value());
    }
    problem.ifPresent(one -> problems.add(new Problem(name, one, raw)));
    return problem.isPresent();
  }

  /**
   * Returns why the application would refuse to evaluate the SpEL code in an expanded value, or
   * empty if it would not.
   */
  static Optional<String> codeIn(ValueRule rule, String value) {
    return SURROUNDINGS.entrySet().stream()
        .filter(one -> rule.property().is(one.getKey()))
        .flatMap(
            one -> SpelText.check(one.getValue().get(0), value, one.getValue().get(1)).stream())
        .sorted()
        .findFirst()
        .map(SpelText.Cause::message)
        // If the whole value is the SpEL expression for null, check it as if it were an empty text.
        // Spring converts an empty text to null too, so both are valid for the same types.
        .or(
            () ->
                value.equals(SpelText.NULL) && rule.property().is(Trait.NO_EXPRESSION)
                    ? checkText(rule, "", false)
                    : Optional.empty());
  }

  /**
   * Records that the property {@code name} has the problem described by {@code rule}, provided that
   * all of the application's layers were read. Otherwise the property is only marked as unchecked,
   * because a value in an unread layer may solve the problem.
   */
  private void addIfWhole(String name, String rule) {
    problems.add(new Problem(name, config.isWhole() ? rule : PropertyProblems.UNCHECKED, ""));
  }

  /**
   * Simulates Spring's binder for the names at and below a node.
   *
   * @param inList whether the node is inside a list element, which Spring takes from one source
   *     only
   * @param closed whether the binder fails on a name that it does not read
   */
  private void bind(Node node, boolean inList, boolean closed) {
    List<ValueRule> rules = declarations.boundAt(node.path);
    boolean closes = rules.removeIf(rule -> rule.property().is(Trait.CLOSED));
    boolean isList = rules.stream().anyMatch(rule -> rule.property().is(Trait.LIST));
    boolean converted =
        node.claim.isPresent()
            && rules.stream().anyMatch(rule -> rule.property().type() == ValueType.UNCHECKED);
    node.children.forEach(
        (element, child) -> {
          if (!converted && !(isList && SpringNames.isIndex(element))) {
            bind(child, inList, closed || closes);
            node.bound |= child.bound;
          }
        });
    if (node.bound && complete) {
      checkMembers(node, inList);
    }
    for (ValueRule rule : rules) {
      if (rule.property().is(Trait.LIST)) {
        bindList(node, rule, inList, closed);
      } else if (node.claim.isPresent()) {
        bindValue(node, rule, inList);
      }
    }
    if (closed && rules.isEmpty() && node.claim.isPresent()) {
      problems.add(
          new Problem(
              node.name(),
              "is not a known property, and its class does not ignore unknown fields",
              ""));
    }
  }

  private void bindValue(Node node, ValueRule rule, boolean inList) {
    if (rule.property().type() != ValueType.GROUP) {
      node.bound |=
          (!inList && declarations.isOverridden(node.name())) || checkValues(node, rule, true);
      return;
    }
    boolean isMap =
        !declarations
            .boundAt(Stream.concat(node.path.stream(), Stream.of(BoundNames.KEY)).toList())
            .isEmpty();
    // Spring ignores a value for a nested object if any of the object's properties is bound, and a
    // value for a map if any name is below it.
    boolean ignored =
        (isMap ? !node.children.isEmpty() : node.bound)
            || !config.isWhole()
            || (!inList && (!complete || declarations.mayBeElsewhere(node.name())));
    if (!ignored && isMap) {
      checkValues(node, rule, true);
    } else if (!ignored) {
      String raw = node.claim.orElseThrow().property().value();
      rule.checkType(raw, true).ifPresent(one -> problems.add(new Problem(node.name(), one, raw)));
    }
    node.bound = true;
  }

  private void bindList(Node list, ValueRule rule, boolean inList, boolean closed) {
    if (!inList && declarations.isListOverridden(list.name())) {
      list.bound = true;
      return;
    }
    if (list.claim.isPresent()) {
      checkValues(list, rule, true);
      list.bound = true;
      return;
    }
    ValueType type = rule.property().type();
    Map<String, Node> unbound = new LinkedHashMap<>(list.children);
    int size = 0;
    for (Node element; (element = unbound.get("[" + size + "]")) != null; size++) {
      if (type != ValueType.GROUP && element.claim.isPresent()) {
        if (!checkValues(element, rule, false)) {
          break;
        }
      } else {
        bind(element, true, closed);
        if (!element.bound && type != ValueType.UNCHECKED) {
          break;
        }
      }
      unbound.remove("[" + size + "]");
    }
    list.bound |= size > 0;
    String gap = "is left unbound, because element [" + size + "] of its list has no value";
    for (Node element : unbound.values()) {
      if (element.name().endsWith("]") && !element.bound && !rule.property().is(Trait.ADVISORY)) {
        addIfWhole(element.first.name(), gap);
      }
    }
    if (size > 0 && unbound.isEmpty()) {
      rule.checkSize(size).ifPresent(broken -> addIfWhole(list.name(), broken));
    }
  }

  private void checkMembers(Node group, boolean inList) {
    for (PropertySchema member : declarations.requiredIn(group.path)) {
      String rest = member.name().substring(member.group().orElseThrow().length());
      String name = group.name() + rest;
      List<String> path = new ArrayList<>(group.path);
      path.addAll(BoundNames.pattern(rest));
      if (!isStored(path) && (inList || !declarations.mayBeElsewhere(name))) {
        addIfWhole(name, "is required when " + group.name() + " is set");
      }
    }
  }

  private boolean checkValues(Node node, ValueRule rule, boolean whole) {
    boolean bound = false;
    for (StoredClaim claim : node.readBy(rule)) {
      bound |= checkValue(claim.name(), claim.property().value(), rule, whole);
    }
    return bound;
  }

  /**
   * Checks a value. Returns false if it is converted to null, which binds nothing.
   *
   * @param whole true for a property's whole value; false for a list element such as {@code
   *     hosts[0]}
   */
  private boolean checkValue(String name, String raw, ValueRule rule, boolean whole) {
    PropertySchema property = rule.property();
    Expansion.Result result = (property.is(Trait.PLACEHOLDER) ? strict : lenient).expand(raw);
    String expanded = " after ${...} is expanded";
    boolean advisory = property.is(Trait.ADVISORY);
    if (result instanceof Expansion.Text text) {
      String value = text.value();
      Optional<String> broken = whole ? check(rule, value, true) : rule.checkElement(value, false);
      // Spring accepts two spellings of a list index. An empty value for hosts.0 just ends the
      // list, whereas an empty value for hosts[0] is an error.
      if (!whole && !name.endsWith("]") && broken.equals(Optional.of(ValueRule.EMPTY))) {
        return false;
      }
      broken.ifPresent(
          one ->
              problems.add(
                  new Problem(name, one + (value.equals(raw) ? "" : expanded), value, advisory)));
      return broken.isPresent()
          || !value.isBlank()
          || property.type() == ValueType.GROUP
          || rule.checkType(value, false).isEmpty();
    } else if (result instanceof Expansion.Sample sample) {
      (whole ? check(rule, sample.value(), false) : rule.checkType(sample.value(), false))
          .ifPresent(one -> problems.add(new Problem(name, one + expanded, raw, advisory)));
    } else if (result instanceof Expansion.Unread) {
      problems.add(new Problem(name, PropertyProblems.UNCHECKED, raw));
    } else if (result instanceof Expansion.Circular && property.type() != ValueType.UNCHECKED) {
      problems.add(new Problem(name, PropertyProblems.CIRCULAR, raw, advisory));
    } else if (result instanceof Expansion.Undefined undefined && !advisory) {
      problems.add(PropertyProblems.undefined(config, name, raw, rule, undefined));
    }
    return true;
  }

  /**
   * Returns what is wrong with a single or a comma-separated value.
   *
   * @param constrained false to check only its type
   */
  static Optional<String> check(ValueRule rule, String value, boolean constrained) {
    return rule.property().is(Trait.PLACEHOLDER) && value.contains("#{")
        ? Optional.empty()
        : checkText(rule, value, constrained);
  }

  private static Optional<String> checkText(ValueRule rule, String value, boolean constrained) {
    PropertySchema property = rule.property();
    Function<String, Optional<String>> single =
        one -> constrained ? rule.checkElement(one, true) : rule.checkType(one, true);
    if (!property.is(Trait.LIST)) {
      return single.apply(value);
    }
    // If conversion to a list fails, Spring's property editor takes the whole text as one element.
    if (property.is(Trait.PLACEHOLDER) && single.apply(value).isEmpty()) {
      return Optional.empty();
    }
    WorkMeter.hold(ELEMENT_BYTES * value.chars().filter(one -> one == ',').count());
    List<String> elements = value.isEmpty() ? List.of() : List.of(value.split(",", -1));
    return elements.stream()
        .flatMap(element -> single.apply(element.trim()).stream())
        .findFirst()
        .map(problem -> "is a list, and each element " + problem)
        .or(() -> rule.checkSize(elements.size()));
  }
}
