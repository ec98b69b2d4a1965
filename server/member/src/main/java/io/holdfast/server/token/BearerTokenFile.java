package io.holdfast.server.token;

import io.holdfast.api.internal.SecretFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads the file of {@code --oidc-token-file}. No message contains its content. */
final class BearerTokenFile {
  private BearerTokenFile() {}

  static String read(OpenIdOptions options, Path file) throws IOException {
    String flag = options.setting("token-file") + "=" + file + ": ";
    try {
      return SecretFile.token(file);
    } catch (NoSuchFileException missing) {
      throw new IOException(flag + "no such file", missing);
    } catch (AccessDeniedException denied) {
      throw new IOException(flag + "permission denied", denied);
    } catch (FileSystemException unusable) {
      throw new IOException(flag + unusable.getReason(), unusable);
    } catch (IOException unreadable) {
      throw new IOException(flag + unreadable.getMessage(), unreadable);
    }
  }
}
