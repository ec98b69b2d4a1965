package io.holdfast.driver.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import java.util.List;

/**
 * Manages encryption at rest. On etcd, every call fails with state {@code 0A000}. Changes fail with
 * {@code 55000} if the contacted member has no encryption key, or another member lacks that key.
 *
 * <p>Changes do not affect a stored value until it is written again.
 */
public interface Encryption {
  /** Returns the encrypted ranges and the IDs of the encryption keys. */
  EncryptionStatus status();

  /**
   * Returns the parts of the encrypted ranges that the user may read. Needs no admin privileges.
   */
  List<KeyRange> readableRanges();

  /** Encrypts new values under a prefix; an empty prefix matches every key. Idempotent. */
  void encrypt(Bytes prefix);

  /**
   * Stops encrypting new values under a prefix. A repeated call fails with state {@code 55000},
   * because the prefix is not encrypted.
   */
  void stop(Bytes prefix);

  /**
   * Makes the cluster encrypt new values with the first of the encryption keys that are configured
   * on the contacted member. Idempotent.
   */
  void changeKey();

  /**
   * Rewrites an application's stored schemas, so that the current encryption settings apply to
   * them. Unlike rewriting their keys with puts, this does not change which schema is in effect.
   * Idempotent.
   *
   * @param target the application's prefix, such as {@code config/shop/}
   */
  void rewriteSchemas(String target);
}
