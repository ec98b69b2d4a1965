package io.holdfast.driver.admin;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The leases of a store, whoever holds them. To hold one, see {@link
 * io.holdfast.driver.Connection#lease}.
 */
public interface Leases {
  /** The ids of all leases, in no order. */
  List<Long> list();

  /** What is known of a lease, without its keys; empty if there is none, or no longer. */
  Optional<LeaseStatus> get(long id);

  /**
   * What is known of a lease, with its keys; empty if there is none, or no longer. On a store with
   * users this needs the right to read each of the keys.
   */
  Optional<LeaseStatus> getWithKeys(long id);

  /**
   * Ends a lease now and deletes its keys, in one revision. If it is repeated, it fails with state
   * {@code KL001}: there is no such lease.
   */
  void revoke(long id);

  /**
   * Renews a lease once, whoever holds it.
   *
   * @return how long it lives from now on; empty if there is none, or no longer
   * @throws HoldfastException with state {@code 0A000} if the driver cannot renew it
   */
  default Optional<Duration> renew(long id) {
    throw new HoldfastException(
        ErrorState.NOT_SUPPORTED,
        getClass().getName() + " does not support renewing a lease by ID");
  }
}
