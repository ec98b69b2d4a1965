package io.holdfast.formats.keys;

import io.holdfast.formats.text.FileText;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import java.util.Optional;

/** Reads a value as text. */
final class StoredText {
  private static final Octets LITTLE_ENDIAN = Octets.of(new byte[] {(byte) 0xff, (byte) 0xfe});
  private static final Octets BIG_ENDIAN = Octets.of(new byte[] {(byte) 0xfe, (byte) 0xff});

  private StoredText() {}

  /**
   * Decodes a value, without the byte order mark and the final line break that {@code put key <
   * file} copies from a file.
   *
   * @return empty if the bytes are neither UTF-8 nor UTF-16 with a byte order mark
   */
  static Optional<String> value(Octets bytes) {
    Optional<String> utf8 = bytes.text();
    if (utf8.isPresent()) {
      return Optional.of(withoutLineEnd(FileText.withoutMark(utf8.get())));
    }
    return bytes.startsWith(LITTLE_ENDIAN) || bytes.startsWith(BIG_ENDIAN)
        ? utf16(bytes).map(StoredText::withoutLineEnd)
        : Optional.empty();
  }

  /**
   * Decodes UTF-16, which PowerShell and Windows editors write. Its byte order marks never occur in
   * UTF-8.
   */
  private static Optional<String> utf16(Octets bytes) {
    try {
      return Optional.of(FileText.detect(bytes.toByteArray(), false).text());
    } catch (InvalidFileException otherBytes) {
      return Optional.empty();
    }
  }

  static String withoutLineEnd(String text) {
    int end = text.length();
    if (end > 0 && text.charAt(end - 1) == '\n') {
      end--;
    }
    if (end > 0 && text.charAt(end - 1) == '\r') {
      end--;
    }
    return text.substring(0, end);
  }
}
