package io.holdfast.driver.admin;

import io.holdfast.driver.KeyRange;
import java.util.List;
import java.util.Set;

/**
 * What lies encrypted on the members' disks.
 *
 * @param keys whose new values are encrypted
 * @param keyId the encryption key for new values; empty before there was the first one
 * @param keyIds every encryption key that was ever used: each member has to have them all
 */
public record EncryptionStatus(List<KeyRange> keys, String keyId, Set<String> keyIds) {
  /** Keeps copies. */
  public EncryptionStatus {
    keys = List.copyOf(keys);
    keyIds = Set.copyOf(keyIds);
  }
}
