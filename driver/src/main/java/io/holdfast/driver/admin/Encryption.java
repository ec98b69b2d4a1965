package io.holdfast.driver.admin;

import io.holdfast.driver.Bytes;

/**
 * Which values lie encrypted on the members' disks. On etcd, and on a release of Holdfast that does
 * not know it, every call fails with state {@code 0A000}. Changes fail with {@code 55000} when the
 * member that is asked has no encryption key, or another member lacks it.
 *
 * <p>What is stored stays as it is until it is written again.
 */
public interface Encryption {
  /** What is encrypted, and with which key. */
  EncryptionStatus status();

  /**
   * Encrypts new values of all keys that begin with a prefix; an empty one stands for every key.
   * Repeatable.
   */
  void encrypt(Bytes prefix);

  /**
   * No longer encrypts new values of these keys. If it is repeated, it fails with state {@code
   * 55000}: the prefix is not encrypted.
   */
  void stop(Bytes prefix);

  /** Encrypts new values with the first key of the member that is asked. Repeatable. */
  void changeKey();
}
