package io.holdfast.config.internal.schema;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * A property name, with flags such as {@code LIST} or {@code OPTIONAL} that follow from the Java
 * type that it is read as, for example {@code Optional<List<String>>}.
 *
 * @param group the name of the enclosing optional interface, map entry or list element, such as
 *     {@code servers.*}; see {@link io.holdfast.formats.schema.PropertySchema#group}
 */
record PropertyPath(String name, Optional<String> group, Set<Flag> flags) {
  enum Flag {
    LIST,
    /** The value may be missing or empty. */
    OPTIONAL,
    /** The value may be missing. */
    NOT_REQUIRED,
    /** The value is read on demand, so it may be missing. One that exists must be valid. */
    ON_DEMAND,
    /** It is not known whether or how the value is converted, so it is not checked. */
    UNCHECKED,
    /**
     * The value is read as by {@code Config.getValue}, which on Helidon and Payara follows other
     * rules than injection.
     */
    LOOKUP,
    VALIDATED,
    SECRET,
    RESTART_REQUIRED
  }

  static PropertyPath of(String name, Usage usage) {
    return new PropertyPath(name, Optional.empty(), Set.of())
        .with(Flag.RESTART_REQUIRED, usage.restartRequired());
  }

  boolean is(Flag flag) {
    return flags.contains(flag);
  }

  PropertyPath with(Flag flag) {
    return with(flag, true);
  }

  PropertyPath with(Flag flag, boolean set) {
    Set<Flag> next = EnumSet.noneOf(Flag.class);
    next.addAll(flags);
    if (set) {
      next.add(flag);
    } else {
      next.remove(flag);
    }
    return new PropertyPath(name, group, next);
  }

  /** Returns a copy that is unchecked and optional, and so accepts any value or none. */
  PropertyPath unknown() {
    return with(Flag.UNCHECKED).with(Flag.OPTIONAL);
  }

  /**
   * Returns this path with a segment appended after a dot. An empty segment leaves the name
   * unchanged.
   */
  PropertyPath member(String segment) {
    String dot = name.isEmpty() || segment.isEmpty() ? "" : ".";
    return new PropertyPath(name + dot + segment, group, flags);
  }

  PropertyPath asGroup() {
    return new PropertyPath(name, Optional.of(name), flags);
  }

  PropertyPath mapEntry() {
    return member("*").asGroup();
  }

  PropertyPath listElement() {
    return new PropertyPath(name + "[*]", group, flags).asGroup();
  }
}
