package io.holdfast.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.formats.keys.Literals;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The escapes for Helidon. Those for SmallRye Config and Spring are tested with the frameworks. */
@Tag("unit")
class LiteralsTest {
  @Test
  void onlyAClosedReferenceIsEscaped() {
    assertEquals("pa$$\\${a}${}${b", Literals.escapeAsSpecified("pa$$${a}${}${b"));
  }
}
