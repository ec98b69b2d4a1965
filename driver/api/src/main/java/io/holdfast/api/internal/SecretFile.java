package io.holdfast.api.internal;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a password or a token from a file, for the driver, the command line and the server. No
 * message quotes the content.
 */
public final class SecretFile {
  /** A password can be a token too. */
  private static final int BYTES_MAX = 16_384;

  private SecretFile() {}

  /**
   * Returns the first line of a file.
   *
   * @throws FileSystemException if the file is missing, or that line is empty or not text
   */
  public static String password(Path file) throws IOException {
    String password = firstLine(file);
    if (password.isEmpty()) {
      throw unusable(file, "no password on its first line");
    }
    return password;
  }

  /** Returns the first line of a file, which may be empty. */
  public static String firstLine(Path file) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      return firstLine(in);
    } catch (CharConversionException notText) {
      throw unusable(file, notText.getMessage());
    }
  }

  /**
   * Returns the first line of a stream, which may be empty. The following lines stay in the stream,
   * unless it is UTF-16, in which the byte of a line feed can be half of another character.
   *
   * @throws CharConversionException if the line is too long or not text
   */
  public static String firstLine(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next >= 0; next = in.read()) {
      if (next == '\n' && !TextFile.isUtf16(line.toByteArray())) {
        break;
      }
      line.write(next);
      if (line.size() > BYTES_MAX) {
        throw new CharConversionException("its first line is longer than 16 KiB");
      }
    }
    return TextFile.decode(line.toByteArray()).lines().findFirst().orElse("");
  }

  /**
   * Returns the bearer token in a file, which must be valid in an HTTP header.
   *
   * @throws FileSystemException if the file is missing, or contains anything else
   */
  public static String token(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      String token = bytes.length > BYTES_MAX ? "" : TextFile.decode(bytes).strip();
      if (!token.matches("[!-~]+")) {
        throw unusable(
            file, "it must contain only a token: at most 16 KiB of ASCII, without spaces");
      }
      return token;
    } catch (CharConversionException notText) {
      throw unusable(file, notText.getMessage());
    }
  }

  private static FileSystemException unusable(Path file, String reason) {
    return new FileSystemException(file.toString(), null, reason);
  }
}
