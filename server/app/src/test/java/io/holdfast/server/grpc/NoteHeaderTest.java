package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The value of the header {@code Holdfast-Note} is printable ASCII of a limited length. */
@Tag("unit")
class NoteHeaderTest {
  @Test
  void escapesOnlyWhatAClientCouldNotReadBack() {
    assertEquals("C:\\temp 100%", NoteHeader.encode("C:\\temp 100%", 100));
    assertEquals("Gr\\u00f6\\u00dfe", NoteHeader.encode("Größe", 100));
    assertEquals("C:\\u005cusers", NoteHeader.encode("C:\\users", 100));
  }

  @Test
  void replacesControlCharacters() {
    String text = "a\r\n" + (char) 0x1b + (char) 0x9b + (char) 0x202e + "b";
    assertEquals("a?????b", NoteHeader.encode(text, 100));
  }

  @Test
  void truncatesBetweenCharacters() {
    String text = "a" + Character.toString(0x1f600);
    assertEquals("a\\ud83d\\ude00", NoteHeader.encode(text, 13));
    assertEquals("a...", NoteHeader.encode(text, 12));
  }
}
