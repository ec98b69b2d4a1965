package io.holdfast.server.service;

import io.holdfast.formats.text.Octets;
import io.holdfast.server.auth.Caller;
import java.util.List;
import java.util.Optional;

/**
 * Decides which values are secrets (docs/operate/secrets.md). It reads the store and parses, so
 * call it only inside {@code ClientWork}.
 */
public interface SecretService {
  /** A value that a key has, had or may get. */
  record Value(String key, Octets bytes, Optional<String> contentType) {}

  /**
   * Finds the secrets in some values, and returns one result for each value.
   *
   * <p>The decision uses the current schemas, and the properties that users have declared secret.
   * It also follows the {@code ${...}} references in the given values and in the keys that the
   * caller may read. For a key that the caller may neither read nor write, only its name and value
   * are used. A value that exceeds a limit of this analysis is masked as a whole.
   *
   * @param root the prefix of the layers, such as {@code config/}; empty lets the store decide
   */
  List<Secrecy> classify(Caller caller, Optional<String> root, List<Value> values);
}
