package io.holdfast.jdbc.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Text and the order of keys. */
@Tag("unit")
class TextTest {
  @Test
  void onlyUtf8IsText() {
    for (String text : List.of("", "a", "é€😀", "\uFFFD", "\u0000")) {
      assertEquals(Optional.of(text), Text.of(Bytes.utf8(text)));
    }
    for (byte[] other :
        new byte[][] {{(byte) 0xff}, {'a', (byte) 0xc3}, {(byte) 0xed, (byte) 0xa0, (byte) 0x80}}) {
      assertEquals(Optional.empty(), Text.of(Bytes.of(other)));
    }
  }

  /** Halves of pairs among them: the engine makes them when it looks for the end of a prefix. */
  @Test
  void placesAreInTheOrderOfTheEngine() {
    List<String> ordered =
        List.of(
            "",
            "a",
            "a\uD7FF",
            "a\uE000",
            "a\uFFFF",
            "a\uD800",
            "a\uD800\uDC01",
            "a\uD83D",
            "a\uD83D\uDE00",
            "a\uDBFF\uDFFF",
            "a\uDC00",
            "b");
    KeyOrder order = new KeyOrder();
    for (int index = 1; index < ordered.size(); index++) {
      String before = ordered.get(index - 1);
      String after = ordered.get(index);
      assertTrue(order.compareString(before, after, false) < 0, () -> before + after);
      assertTrue(order.compareString(after, before, false) > 0, () -> before + after);
      assertTrue(Text.place(before).compareTo(Text.place(after)) < 0, () -> before + after);
    }
  }
}
