package io.holdfast.spring.internal.live;

import io.holdfast.spring.internal.Declaration;
import java.util.List;

/**
 * Something that is made from properties. Only the thread that applies changes calls the last three
 * methods.
 */
interface Target {
  /** What it is called in messages. */
  String title();

  /** What the schema learns from it. */
  List<Declaration> declarations();

  /**
   * Whether the values that it has rejected should be offered again. While the rejection stands,
   * each run of the loop asks.
   */
  default boolean mayAcceptNow() {
    return false;
  }

  /** Whether it may be made from the property with this uniform name. */
  boolean reads(String name);

  /**
   * Converts and validates the new values, and changes nothing.
   *
   * @throws RuntimeException if they are invalid
   */
  void prepare(Update update);
}
