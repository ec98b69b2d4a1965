package io.holdfast.spring.internal.live;

import io.holdfast.spring.internal.Declaration;
import java.util.List;

/**
 * Something that is made from properties. Only the thread that applies changes calls the last two
 * methods.
 */
interface Target {
  /** What it is called in messages. */
  String title();

  /** What the schema learns from it. */
  List<Declaration> declarations();

  /** Whether it may be made from the property with this uniform name. */
  boolean reads(String name);

  /**
   * Converts and validates the new values, and changes nothing.
   *
   * @throws RuntimeException if they are invalid
   */
  void prepare(Update update);
}
