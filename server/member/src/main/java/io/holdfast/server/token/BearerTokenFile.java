package io.holdfast.server.token;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the file of {@code --oidc-token-file}. No message contains its content. */
final class BearerTokenFile {
  private static final int BYTES_MAX = 16_384;

  /** An editor may add a byte order mark and a line ending. */
  private static final Pattern CONTENT = Pattern.compile("\\uFEFF?\\s*([!-~]+)\\s*");

  private BearerTokenFile() {}

  static String read(OpenIdOptions options, Path file) throws IOException {
    String flag = options.setting("token-file") + "=" + file + ": ";
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    } catch (NoSuchFileException missing) {
      throw new IOException(flag + "no such file", missing);
    } catch (AccessDeniedException denied) {
      throw new IOException(flag + "permission denied", denied);
    } catch (IOException unreadable) {
      throw new IOException(flag + unreadable.getMessage(), unreadable);
    }
    Matcher content = CONTENT.matcher(new String(bytes, StandardCharsets.UTF_8));
    if (bytes.length > BYTES_MAX || !content.matches()) {
      throw new IOException(
          flag + "expected one bearer token in ASCII or UTF-8, without spaces, of at most 16 KiB");
    }
    return content.group(1);
  }
}
