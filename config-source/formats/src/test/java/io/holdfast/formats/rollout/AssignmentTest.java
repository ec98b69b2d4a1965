package io.holdfast.formats.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The stored form of an assignment. */
@Tag("unit")
class AssignmentTest {
  private static final String KEY = "holdfast/rollouts/chosen/shop/1a/2b";

  private static Assignment assignment(int spreadMillis, String instanceName) {
    return new Assignment("shop", "1a", "2b", "3c", 4, "bigger", spreadMillis, instanceName);
  }

  @Test
  void earlierAndLaterFormsAreRead() {
    assertEquals(Optional.of(assignment(0, "")), Assignment.parse(KEY, "3c 4 bigger"));
    assertEquals(
        Optional.of(assignment(30, "pod")), Assignment.parse(KEY, "3c 4 bigger 30 pod x y"));
    assertEquals(
        Optional.of(assignment(30, "")), Assignment.parse(KEY, assignment(30, "").value()));
  }

  /** An earlier release ignores what follows the third field, but only up to a line separator. */
  @Test
  void anyInstanceNameIsOneField() {
    assertEquals("3c 4 bigger 30 größe_1__", assignment(30, "größe 1\u2028\u0085").value());
  }
}
