package io.holdfast.formats.schema;

import java.util.Arrays;
import java.util.Locale;

/** The implementation of MicroProfile Config whose rules apply to the values of a schema. */
public enum ValueRules {
  /**
   * The schema names no implementation. SmallRye's rules apply, and any word is accepted as a
   * boolean.
   */
  UNSTATED,
  SMALLRYE,
  HELIDON,
  PAYARA,
  /** The rules of SmallRye Config with the escapes of version 4, where {@code $$} is plain text. */
  SMALLRYE_4;

  /**
   * Returns the constant with this name in a schema, or {@link #UNSTATED} for an unknown name, such
   * as one that a later release has added.
   */
  static ValueRules of(String name) {
    return Arrays.stream(values())
        .filter(one -> one.toString().equals(name))
        .findAny()
        .orElse(UNSTATED);
  }

  public boolean isSmallRye() {
    return this == UNSTATED || this == SMALLRYE || this == SMALLRYE_4;
  }

  /**
   * Returns the prefix, such as {@code helidon:}, that is put before type names and before the name
   * of the {@code provided} field when a schema is written as JSON. An older server does not know
   * the prefixed names and skips them, instead of checking values by SmallRye's rules.
   */
  String prefix() {
    return isSmallRye() ? "" : this + ":";
  }

  /** Returns the name by which a schema's JSON refers to this constant: its name in lowercase. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
