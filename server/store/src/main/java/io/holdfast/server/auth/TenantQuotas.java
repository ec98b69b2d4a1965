package io.holdfast.server.auth;

/**
 * The resource limits of a tenant; 0 means unlimited.
 *
 * @param bytes the size of the current keys and values, without their history
 * @param watches the number of watches per member
 * @param requestsPerSecond the request rate per member
 */
public record TenantQuotas(
    long keys, long bytes, long watches, long leases, long requestsPerSecond) {
  public static final TenantQuotas NONE = new TenantQuotas(0, 0, 0, 0, 0);

  public TenantQuotas {
    if (keys < 0 || bytes < 0 || watches < 0 || leases < 0 || requestsPerSecond < 0) {
      throw new IllegalArgumentException("a quota is a number from 0 on");
    }
  }
}
