package io.holdfast.driver.internal.credential;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a file with a password or a token, as mounted secrets and editors leave them. */
public final class SecretFile {
  /** A password can be a token too. */
  private static final int BYTES_MAX = 16_384;

  private SecretFile() {}

  /**
   * The text without the mark and the line end that an editor may have added; no message shows it.
   */
  public static String read(Path path) throws IOException {
    return content(path, "a password");
  }

  /** Reads a bearer token, which must be valid in an HTTP header. */
  public static String readToken(Path path) throws IOException {
    String token = content(path, "a token").strip();
    if (!token.matches("[!-~]+")) {
      throw new IOException(path + " must contain only a token: one line of ASCII without spaces");
    }
    return token;
  }

  private static String content(Path path, String expected) throws IOException {
    byte[] bytes;
    try (InputStream file = Files.newInputStream(path)) {
      bytes = file.readNBytes(BYTES_MAX + 1);
    }
    if (bytes.length > BYTES_MAX) {
      throw new IOException(
          path + " is too large for " + expected + ": more than " + BYTES_MAX + " B");
    }
    String text = new String(bytes, encoding(bytes, StandardCharsets.UTF_8));
    String secret = text.replaceFirst("^\ufeff", "").replaceFirst("[\r\n]+$", "");
    if (secret.isEmpty()) {
      throw new IOException(path + " is empty; expected " + expected);
    }
    return secret;
  }

  /** Returns UTF-16 if the bytes start with its byte order mark. */
  static Charset encoding(byte[] bytes, Charset otherwise) {
    boolean marked =
        bytes.length > 1
            && (bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff
                || bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe);
    return marked ? StandardCharsets.UTF_16 : otherwise;
  }
}
