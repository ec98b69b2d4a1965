package io.holdfast.driver.shared.internal;

import java.io.IOException;
import java.util.List;

/**
 * The password and the private key with which a connection authenticates, for encrypting what its
 * owner keeps on disk. A token is not among them, because it changes while no process is running.
 * Get an instance with {@code Connection.unwrap}.
 */
public interface ConnectionSecrets {
  /** Whether the connection has a password or a private key. */
  boolean exist();

  /**
   * Returns the current password, and then the SHA-256 hash of the private key's file in
   * hexadecimal, as far as the connection has them. It may block.
   */
  List<String> read() throws IOException;
}
