package io.holdfast.driver.shared.internal;

import io.holdfast.driver.KeyValue;
import java.util.List;

/**
 * Distinguishes the keys in the queue of a lock or an election from other keys with the same
 * prefix. As in etcd, a contender's key can have any name. It needs a lease, or it would block the
 * queue forever.
 */
public final class Contenders {
  /**
   * The upper 32 bits of the ID of a lease that Holdfast attaches to a key by itself, to apply a
   * tenant's default TTL.
   */
  private static final long DEFAULT_TTL_LEASES = 0x7FFF_FFFEL;

  private Contenders() {}

  /**
   * Returns whether a key is plain data rather than a lock or election entry: its client wrote it
   * without a lease. The store may still have attached one for a tenant's default TTL.
   */
  public static boolean isData(KeyValue found) {
    long lease = found.leaseId();
    return lease == 0 || ((lease >>> Integer.SIZE) == DEFAULT_TTL_LEASES && !endsWithLease(found));
  }

  /**
   * Returns whether a key belongs to a holder or waiter of the lock with this prefix. Keys with a
   * further slash, such as {@code NAME/read/LEASE}, do not: other kinds of locks keep their queues
   * there.
   */
  public static boolean isOfLock(String prefix, KeyValue found) {
    return !isData(found) && !isNested(prefix, found);
  }

  /**
   * Returns whether a key is a candidate of an election. A key {@code NAME/OTHER/LEASE} is not: it
   * belongs to the election or lock {@code NAME/OTHER}.
   */
  public static boolean isOfElection(String name, KeyValue found) {
    return !isData(found) && !(isNested(name + "/", found) && endsWithLease(found));
  }

  private static boolean isNested(String prefix, KeyValue found) {
    return found.key().asUtf8().indexOf('/', prefix.length()) >= 0;
  }

  /**
   * Returns whether the key's last segment is its lease ID, in hexadecimal or decimal, possibly
   * signed.
   */
  private static boolean endsWithLease(KeyValue found) {
    String key = found.key().asUtf8();
    long lease = found.leaseId();
    return List.of(Long.toHexString(lease), Long.toString(lease, 16), Long.toString(lease))
        .contains(key.substring(key.lastIndexOf('/') + 1));
  }
}
