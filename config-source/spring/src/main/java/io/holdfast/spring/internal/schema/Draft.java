package io.holdfast.spring.internal.schema;

import io.holdfast.formats.schema.BoundNames;
import io.holdfast.formats.schema.Constraint;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.RuntimeSchema.Setting;
import io.holdfast.formats.schema.ValueType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** A mutable builder for one property of the application's schema. */
final class Draft {
  private static final Pattern QUALIFIER = Pattern.compile("\\w++[.$]");

  final String name;
  final String javaType;
  final Set<Trait> traits = EnumSet.noneOf(Trait.class);
  final List<String> values = new ArrayList<>();
  final List<Constraint> constraints = new ArrayList<>();
  ValueType type;
  Optional<String> defaultValue = Optional.empty();
  Optional<String> group = Optional.empty();

  Draft(String name, ValueType type, String javaType) {
    this.name = name;
    this.type = type;
    this.javaType = QUALIFIER.matcher(javaType).replaceAll("");
  }

  void set(Trait trait, boolean holds) {
    if (holds) {
      traits.add(trait);
    } else {
      traits.remove(trait);
    }
  }

  boolean is(Trait trait) {
    return traits.contains(trait);
  }

  /**
   * Marks the property as required. That also forbids an empty value, which Spring would bind as
   * null. The exception is a list that already accepts an empty value.
   */
  void require() {
    set(Trait.REQUIRED, true);
    set(Trait.MAY_BE_EMPTY, is(Trait.LIST) && is(Trait.MAY_BE_EMPTY));
  }

  /** Sets the default unit, in nanoseconds or bytes, for a number without a unit. */
  void unit(long size) {
    constraints.add(new Constraint(Constraint.Rule.UNIT, Long.toString(size)));
  }

  PropertySchema property() {
    return new PropertySchema(
        name, type, javaType, traits, defaultValue, group, values, constraints);
  }

  Setting setting() {
    return Setting.of(String.join(".", BoundNames.pattern(name)), type, traits, values, 0);
  }
}
