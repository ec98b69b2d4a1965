package io.holdfast.driver.internal;

import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.shared.internal.ConnectionSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Reads a connection's secrets from where its settings say they are. */
record CredentialSecrets(Settings settings, PasswordSource passwords) implements ConnectionSecrets {
  @Override
  public boolean exist() {
    return settings.user().isPresent() || keyFile().isPresent();
  }

  @Override
  public List<String> read() throws IOException {
    List<String> secrets = new ArrayList<>();
    if (settings.user().isPresent()) {
      secrets.addAll(passwords.current());
    }
    Optional<Path> key = keyFile();
    if (key.isPresent()) {
      secrets.add(hash(Files.readAllBytes(key.get())));
    }
    return secrets;
  }

  /** A certificate without a key file is a key store, which has both. */
  private Optional<Path> keyFile() {
    return settings.file(DriverProperty.KEY).or(() -> settings.file(DriverProperty.CERT));
  }

  private static String hash(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("the JVM does not provide SHA-256", missing);
    }
  }
}
