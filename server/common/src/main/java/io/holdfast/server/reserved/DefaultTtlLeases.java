package io.holdfast.server.reserved;

/**
 * The ids of the leases that members grant for a tenant's default TTL. Such a lease has no holder:
 * its key is ordinary data that expires. The driver's locks and the console know this range too.
 */
public final class DefaultTtlLeases {
  /** The lowest id. The ids that members choose for clients lie below it. */
  public static final long FIRST_ID = 0x7FFF_FFFE_0000_0000L;

  /** How many ids there are. */
  public static final long COUNT = 1L << 32;

  private DefaultTtlLeases() {}

  /** Returns whether an id lies in the range. */
  public static boolean contains(long leaseId) {
    return leaseId >= FIRST_ID && leaseId - FIRST_ID < COUNT;
  }
}
