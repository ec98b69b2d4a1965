package io.holdfast.server.cli.rpc;

import io.holdfast.driver.Bytes;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.reserved.DefaultTtlLeases;
import java.util.Optional;

/**
 * The content of a key, either stored or about to be written.
 *
 * @param contentType the type that was stored with the value, and is copied with it
 * @param modRevision the revision of its last write; 0 if it is not stored
 * @param leaseId the lease that it is attached to; 0 for none
 */
public record KeyContent(Bytes value, Optional<Bytes> contentType, long modRevision, long leaseId) {
  /** Creates a value that is not stored yet, without a content type or a lease. */
  public static KeyContent of(Bytes value) {
    return new KeyContent(value, Optional.empty(), 0, 0);
  }

  public static KeyContent from(StoredValue value) {
    return of(Bytes.of(value.value().toByteArray()))
        .withContentType(value.contentType().map(Bytes::utf8));
  }

  public StoredValue asStored() {
    return new StoredValue(
        Octets.of(value.toByteArray()), contentType.map(Bytes::asUtf8), modRevision);
  }

  public KeyContent withContentType(Optional<Bytes> type) {
    return new KeyContent(value, type, modRevision, leaseId);
  }

  public KeyContent withoutLease() {
    return new KeyContent(value, contentType, modRevision, 0);
  }

  public boolean leased() {
    return leaseId != 0;
  }

  /**
   * Returns whether the key has a lease that a client keeps alive. A lease that the store attached
   * for a tenant's default TTL does not count.
   */
  public boolean hasLeaseHolder() {
    return leased() && !DefaultTtlLeases.contains(leaseId);
  }

  public boolean sameAs(KeyContent other) {
    return value.equals(other.value) && contentType.equals(other.contentType);
  }
}
