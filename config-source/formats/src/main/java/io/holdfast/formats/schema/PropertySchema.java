package io.holdfast.formats.schema;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Describes how an application reads a property: its type, default and constraints. A property that
 * is read in several places may have several descriptions.
 *
 * @param name may contain {@code *} for a map key and {@code [*]} for a list index, as in SmallRye
 *     Config; for Spring see {@link BoundNames}
 * @param type the type of the value, or of each element of a list
 * @param javaType for display, such as {@code List<Duration>}
 * @param defaultValue the value that applies without the store, unexpanded; never that of a secret
 * @param group the start of {@code name} that identifies the optional group, map entry or list
 *     element that contains the property, such as {@code servers.*} for {@code servers.*.host}.
 *     {@link Trait#REQUIRED} then applies to {@code servers.a.host} only if some declared property
 *     under {@code servers.a} is set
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

  /** A flag that describes how a property is read. */
  public enum Trait {
    /** The property is a list: a comma-separated value, or indexed properties. */
    LIST("list"),
    /**
     * The property is an array that is read only from its comma-separated form, even if its
     * elements are stored as separate keys.
     */
    ARRAY("array"),
    /**
     * The application fails unless the store has a value, because the property has no default and
     * no other config source sets it.
     */
    REQUIRED("required"),
    /**
     * An empty value is accepted. Without this trait it is rejected, even if there is a default.
     */
    MAY_BE_EMPTY("mayBeEmpty"),
    /**
     * On Payara, a value of only white space is accepted, even if the property's type cannot be
     * parsed from it.
     */
    MAY_BE_BLANK("mayBeBlank"),
    /**
     * The property is looked up, as by {@code Config.getValue}, instead of being injected. Helidon
     * and Payara convert the two differently: Payara, for example, trims only injected values.
     */
    LOOKUP("lookup"),
    /**
     * The application's release of SmallRye Config does not strip white space around a value before
     * it converts the value to a URI.
     */
    UNTRIMMED("untrimmed"),
    SECRET("secret"),
    RESTART_REQUIRED("restartRequired"),
    /** The property was fixed at build time, so a stored value has no effect. */
    BUILD_TIME("buildTime"),
    /**
     * The property is read as {@code ${name}}, not bound. This and the following traits occur only
     * in a Spring schema.
     */
    PLACEHOLDER("placeholder"),
    /**
     * The default value comes from the application's packaged configuration files, so {@code
     * ${...}} references can resolve to it too.
     */
    PACKAGED("packaged"),
    /**
     * The name is the prefix of a bound object, and binding fails if an unknown property is set
     * under it.
     */
    CLOSED("closed"),
    /**
     * The property is known only from Spring's configuration metadata, so the application may never
     * bind it.
     */
    ADVISORY("advisory"),
    /** The application's version of Spring does not parse {@code +0x10}. */
    NO_PLUS_HEX("noPlusHex"),
    /** The application rejects a stored value that contains a SpEL expression. */
    NO_EXPRESSION("noExpression"),
    /**
     * The value is inserted as an operand into the application's SpEL expression, as in {@code
     * #{${size} * 2}}, so it must be a constant and not code.
     */
    OPERAND("operand"),
    /** The value is between single quotes in a SpEL expression, and must not end that string. */
    SINGLE_QUOTED("singleQuoted"),
    /** The value is between double quotes in a SpEL expression, and must not end that string. */
    DOUBLE_QUOTED("doubleQuoted");

    private final String label;

    Trait(String label) {
      this.label = label;
    }

    /**
     * Returns the name by which a schema's JSON refers to this trait, such as {@code mayBeEmpty}.
     */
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

  /**
   * Returns a copy without {@link Trait#RESTART_REQUIRED}, for code that picks up a new value while
   * it runs.
   */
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
