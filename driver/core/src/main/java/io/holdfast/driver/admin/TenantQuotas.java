package io.holdfast.driver.admin;

/**
 * The resource limits of a tenant; 0 means unlimited.
 *
 * @param keys the number of keys
 * @param bytes the size of the current keys and values, without history
 * @param watches the number of watches per member
 * @param leases the number of leases per member
 * @param requestsPerSecond the request rate per member
 */
public record TenantQuotas(
    long keys, long bytes, long watches, long leases, long requestsPerSecond) {
  /** No limits. */
  public static final TenantQuotas NONE = new TenantQuotas(0, 0, 0, 0, 0);
}
