package io.holdfast.api.internal;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A password or token reads the same however it was saved, or is refused with the cause. */
@Tag("unit")
class SecretFileTest {
  /** In UTF-16, one byte of its last character is that of a line feed. */
  private static final String PASSWORD = " grün \u4e0a";

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"UTF-8,false", "UTF-8,true", "UTF-16LE,true", "UTF-16BE,true"})
  void byteOrderMarksAndLineEndsDoNotCount(Charset charset, boolean marked) throws IOException {
    String mark = marked ? "\uFEFF" : "";
    for (String end : new String[] {"", "\n", "\r\n", "\r", "\r\n\r\n"}) {
      assertEquals(PASSWORD, SecretFile.password(save(mark + PASSWORD + end, charset)));
      assertEquals("e.y-J", SecretFile.token(save(mark + "e.y-J" + end, charset)));
    }
    assertEquals(PASSWORD, SecretFile.password(save(mark + PASSWORD + "\r\nnote", charset)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ISO-8859-1   | grün         | not UTF-8
          ISO-8859-1   | ÿes          | not UTF-8
          windows-1252 | 5€           | not UTF-8
          UTF-16LE     | green        | a zero byte, as in UTF-16 without a byte order mark,
          UTF-16BE     | green        | a zero byte, as in UTF-16 without a byte order mark,
          UTF-32LE     | \uFEFFgreen  | a zero byte, as in UTF-16 without a byte order mark,
          """)
  void otherEncodingsAreRefused(Charset charset, String text, String cause) throws IOException {
    Path file = save(text + "\r\n", charset);
    String expected = file + ": " + cause + " at line 1; save it as UTF-8";
    assertEquals(expected, refusal(() -> SecretFile.password(file)));
    assertEquals(expected, refusal(() -> SecretFile.token(file)));
  }

  @Test
  void aFileWithoutASecretIsRefused() throws IOException {
    Path file = save("\nsecond", UTF_8);
    assertEquals(
        file + ": no password on its first line", refusal(() -> SecretFile.password(file)));
    save("x".repeat(16_385), UTF_8);
    assertEquals(
        file + ": its first line is longer than 16 KiB", refusal(() -> SecretFile.password(file)));
    assertThrows(FileSystemException.class, () -> SecretFile.token(file));
  }

  @Test
  void noHalfOfACharacterStaysInAStream() throws IOException {
    ByteArrayInputStream in = new ByteArrayInputStream("\uFEFFpw\r\nvalue".getBytes(UTF_16LE));
    assertEquals("pw", SecretFile.firstLine(in));
    assertEquals(-1, in.read());
  }

  private Path save(String text, Charset charset) throws IOException {
    return Files.writeString(folder.resolve("secret"), text, charset);
  }

  private static String refusal(Executable read) {
    return assertThrows(FileSystemException.class, read).getMessage();
  }
}
