package io.holdfast.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.TextNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A printed line is short. */
@Tag("unit")
class DifferenceTest {
  private static final String LONG = "x".repeat(300);

  @Test
  void longValuesAreShownWhereTheyDiffer() {
    String context = "..." + "x".repeat(30);
    assertEquals(
        "step changed from " + context + "old\" to " + context + "new\"",
        changed(LONG + "old", LONG + "new"));
  }

  @Test
  void aStepIsShownWithoutTheModifiersThatOnlyRecordIt() {
    assertEquals("metrics @at=B: a is lost", lost("metrics @until='a b' @at=B @until=" + LONG));
  }

  @Test
  void aLostMethodIsNotCalledAType() {
    assertEquals(
        "method public void a.B.c() is lost",
        Signatures.reworded("\"E1.2 - API type removed\" : method public void a.B.c()"));
  }

  private static String changed(String was, String is) {
    return new Difference("step", "", new TextNode(was), new TextNode(is)).line();
  }

  private static String lost(String step) {
    return new Difference(step, "a", BooleanNode.TRUE, null).line();
  }
}
