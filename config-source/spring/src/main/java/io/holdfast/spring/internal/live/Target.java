package io.holdfast.spring.internal.live;

import io.holdfast.spring.internal.Declaration;
import java.util.List;
import java.util.Set;

/**
 * Something that is built from properties, such as a field or a {@code @ConfigurationProperties}
 * bean. Only the thread that applies changes calls {@link #mayAcceptNow}, {@link #reads} and {@link
 * #prepare}.
 */
interface Target {
  /** Returns the target's name for messages. */
  String title();

  /** Returns the expressions and classes that this target reads, for the application's schema. */
  List<Declaration> declarations();

  /**
   * Returns whether the values that this target has rejected should be offered again. It is polled
   * for as long as they stay rejected.
   */
  default boolean mayAcceptNow() {
    return false;
  }

  /**
   * Returns the normalized names at or under which a change would need a restart, apart from those
   * that the {@link #declarations} mark. Any thread may call it.
   */
  default Set<String> keptNames() {
    return Set.of();
  }

  /** Returns whether this target may depend on the property with this normalized name. */
  boolean reads(String name);

  /**
   * Converts and validates the new values, and changes nothing.
   *
   * @throws RuntimeException if they are invalid
   */
  void prepare(Update update);
}
