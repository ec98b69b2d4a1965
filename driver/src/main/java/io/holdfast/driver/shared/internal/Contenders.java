package io.holdfast.driver.shared.internal;

import io.holdfast.driver.KeyValue;
import java.util.regex.Pattern;

/** Tells the keys in the queue of a lock or an election from other keys with the same prefix. */
public final class Contenders {
  /** The upper half of the IDs of the leases that Holdfast grants for a tenant's default TTL. */
  private static final long DEFAULT_TTL_LEASES = 0x7FFF_FFFEL;

  /** Clients write the lease ID in hexadecimal or decimal digits, possibly with a sign. */
  private static final Pattern LEASE_ID = Pattern.compile("[-\\p{XDigit}]+");

  private Contenders() {}

  /**
   * Other locks, and data, may have longer names. Data has no lease, or that of a default TTL,
   * after which it is not named as a contender's key is.
   */
  public static boolean isOfLock(String prefix, KeyValue found) {
    String rest = found.key().asUtf8().substring(prefix.length());
    long lease = found.leaseId();
    boolean defaultTtl =
        (lease >>> Integer.SIZE) == DEFAULT_TTL_LEASES && !rest.equals(Long.toHexString(lease));
    return lease != 0 && !defaultTtl && rest.indexOf('/') < 0;
  }

  /** A candidate's key also ends with a lease ID. */
  public static boolean isOfElection(String name, KeyValue found) {
    return isOfLock(name + "/", found) && hasCandidateName(name, found);
  }

  /** Whether the key has the form {@code NAME/LEASE}, with or without that lease. */
  public static boolean hasCandidateName(String name, KeyValue found) {
    return LEASE_ID.matcher(found.key().asUtf8().substring(name.length() + 1)).matches();
  }
}
