package io.holdfast.driver.admin;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Manages the leases of all clients. To hold one, use {@link io.holdfast.driver.Connection#lease}.
 */
public interface Leases {
  /** Returns the IDs of all leases, in no particular order. */
  List<Long> list();

  /** Returns the status of a lease without its keys; empty if the lease does not exist. */
  Optional<LeaseStatus> get(long id);

  /**
   * Returns the status of a lease with its keys; empty if the lease does not exist. With
   * authentication enabled, this requires read permission on each key.
   */
  Optional<LeaseStatus> getWithKeys(long id);

  /**
   * Revokes a lease and deletes its keys, in one revision. A repeated call fails with state {@code
   * KL001}, because the lease does not exist.
   */
  void revoke(long id);

  /**
   * Renews any client's lease once.
   *
   * @return the new time to live; empty if the lease does not exist
   */
  Optional<Duration> renew(long id);
}
