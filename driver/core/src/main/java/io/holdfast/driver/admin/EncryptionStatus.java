package io.holdfast.driver.admin;

import io.holdfast.driver.KeyRange;
import java.util.List;
import java.util.Set;

/**
 * The status of encryption at rest.
 *
 * @param keys the ranges whose new values are encrypted
 * @param keyId the encryption key for new values; empty if none has been used yet
 * @param keyIds all encryption keys that were ever used; every member must have them all
 */
public record EncryptionStatus(List<KeyRange> keys, String keyId, Set<String> keyIds) {
  /** Makes unmodifiable copies of the collections. */
  public EncryptionStatus {
    keys = List.copyOf(keys);
    keyIds = Set.copyOf(keyIds);
  }
}
