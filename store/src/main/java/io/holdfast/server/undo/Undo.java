package io.holdfast.server.undo;

import io.holdfast.server.reserved.DefaultTtlLeases;
import java.util.Optional;

/**
 * What a key was before an entry.
 *
 * @param modRevision 0 if it did not exist
 * @param leased see {@link #isLease}
 * @param value empty if it did not exist, or if the entry wrote the same value again
 */
public record Undo(long modRevision, boolean leased, Optional<byte[]> value) {
  static final Undo ABSENT = new Undo(0, false, Optional.empty());

  /** Whether a key belongs to a running program, which a tenant's default TTL does not imply. */
  public static boolean isLease(long leaseId) {
    return leaseId != 0 && !DefaultTtlLeases.contains(leaseId);
  }

  /** Whether the key kept its value. */
  public boolean isRewrite() {
    return modRevision != 0 && value.isEmpty();
  }
}
