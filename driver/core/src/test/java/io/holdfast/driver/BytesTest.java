package io.holdfast.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class BytesTest {
  private final byte[] content = "configuration".getBytes(StandardCharsets.US_ASCII);

  @Test
  void takesACopyOfAPart() {
    Bytes part = Bytes.of(content, 3, 6);
    content[3] = '!';
    assertEquals(Bytes.utf8("figura"), part);
    assertSame(Bytes.EMPTY, Bytes.of(content, content.length, 0));
  }

  @Test
  void refusesWhatIsNotThere() {
    assertThrows(IndexOutOfBoundsException.class, () -> Bytes.of(content, 3, content.length));
    assertThrows(IndexOutOfBoundsException.class, () -> Bytes.of(content, -1, 1));
    assertThrows(IndexOutOfBoundsException.class, () -> Bytes.of(content, 1, -1));
  }
}
