package io.holdfast.formats.schema;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One way in which an application reads a property. A name may be read in several.
 *
 * @param name may contain {@code *} for a map key and {@code [*]} for a list index, as in SmallRye
 *     Config; for Spring see {@link BoundNames}
 * @param type of the value, or of each element of a list
 * @param javaType for display, such as {@code List<Duration>}
 * @param defaultValue what applies without the store, unexpanded; never that of a secret
 * @param group the start of {@code name} up to an optional group, a map entry or a list element,
 *     such as {@code servers.*}. {@link Trait#REQUIRED} then holds only where a declared property
 *     of that group is set
 * @param values the constants of an enum
 */
public record PropertySchema(
    String name,
    ValueType type,
    String javaType,
    Set<Trait> traits,
    Optional<String> defaultValue,
    Optional<String> group,
    List<String> values,
    List<Constraint> constraints) {

  /** What is either true or false of a property. */
  public enum Trait {
    /** A comma-separated value, or indexed properties. */
    LIST("list"),
    /** A list that is read only as one comma-separated value, also where its elements are keys. */
    ARRAY("array"),
    /** The application fails unless the store has a value: it has no default and no other one. */
    REQUIRED("required"),
    /** An empty value is accepted. Otherwise it is not, even if there is a default. */
    MAY_BE_EMPTY("mayBeEmpty"),
    /** On Payara, a value of only white space is accepted, although its type has no such value. */
    MAY_BE_BLANK("mayBeBlank"),
    /**
     * It is read as by {@code Config.getValue}, which on Helidon and Payara differs from injection.
     */
    LOOKUP("lookup"),
    /** Its release of SmallRye Config does not trim a URI. */
    UNTRIMMED("untrimmed"),
    SECRET("secret"),
    RESTART_REQUIRED("restartRequired"),
    /** The build has fixed it: a stored value has no effect. */
    BUILD_TIME("buildTime"),
    /** This and the following only in a Spring schema. It is read as {@code ${name}}, not bound. */
    PLACEHOLDER("placeholder"),
    /** The default is a value in the application's files, which references see too. */
    PACKAGED("packaged"),
    /** A group that fails on a name that it does not have. */
    CLOSED("closed"),
    /** Only metadata describes it, so the application may never convert it. */
    ADVISORY("advisory"),
    /** Its version of Spring does not read {@code +0x10}. */
    NO_PLUS_HEX("noPlusHex"),
    /** The application rejects a stored value that contains a SpEL expression. */
    NO_EXPRESSION("noExpression"),
    /** It is an operand in the application's SpEL expression, and must be a literal. */
    OPERAND("operand"),
    /** It is between single quotes in such an expression, and must not end that string. */
    SINGLE_QUOTED("singleQuoted"),
    /** The same with double quotes. */
    DOUBLE_QUOTED("doubleQuoted");

    private final String label;

    Trait(String label) {
      this.label = label;
    }

    /** The name in a schema. */
    @Override
    public String toString() {
      return label;
    }
  }

  public PropertySchema {
    if (name.isEmpty() || group.filter(start -> !name.startsWith(start)).isPresent()) {
      throw new IllegalArgumentException("a property needs a name that starts with its group");
    }
    traits = Set.copyOf(traits);
    values = List.copyOf(values);
    constraints = List.copyOf(constraints);
    defaultValue = traits.contains(Trait.SECRET) ? Optional.empty() : defaultValue;
  }

  public PropertySchema withDefault(String value) {
    return new PropertySchema(
        name, type, javaType, traits, Optional.of(value), group, values, constraints);
  }

  /** The same for a reader that follows changes. */
  public PropertySchema withoutRestart() {
    Set<Trait> others = new HashSet<>(traits);
    others.remove(Trait.RESTART_REQUIRED);
    return new PropertySchema(
        name, type, javaType, others, defaultValue, group, values, constraints);
  }

  public boolean is(Trait trait) {
    return traits.contains(trait);
  }
}
