package io.holdfast.server.undo;

import io.holdfast.server.reserved.DefaultTtlLeases;
import java.util.Optional;

/**
 * The state of a key before the change that one entry of the undo log describes.
 *
 * @param modRevision its mod revision; 0 if it did not exist
 * @param leased whether it was attached to a client's lease; see {@link #isLease}
 * @param value its value; empty if it did not exist, or if the entry wrote the same value again
 */
public record Undo(long modRevision, boolean leased, Optional<byte[]> value) {
  static final Undo ABSENT = new Undo(0, false, Optional.empty());

  /** Returns whether a lease belongs to a running program, as opposed to a tenant's default TTL. */
  public static boolean isLease(long leaseId) {
    return leaseId != 0 && !DefaultTtlLeases.contains(leaseId);
  }

  /** Whether the key kept its value. */
  public boolean isRewrite() {
    return modRevision != 0 && value.isEmpty();
  }
}
