package io.holdfast.driver.admin;

import io.holdfast.driver.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The status of a lease.
 *
 * @param id the lease ID
 * @param remaining the time until it expires unless renewed, in whole seconds
 * @param granted its time to live (TTL) after each renewal
 * @param keys the attached keys, if they were requested
 */
public record LeaseStatus(long id, Duration remaining, Duration granted, List<Bytes> keys) {
  /** Takes an unmodifiable copy of the list. */
  public LeaseStatus {
    Objects.requireNonNull(remaining, "remaining");
    Objects.requireNonNull(granted, "granted");
    keys = List.copyOf(keys);
  }
}
