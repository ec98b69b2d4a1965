package io.holdfast.driver.admin;

/**
 * A tenant's resource usage, as reported by the contacted member.
 *
 * @param keys the number of keys
 * @param bytes the size of the keys and values
 * @param watches the number of watches on that member
 * @param leases the number of leases that the member granted
 * @param requests the number of requests since the member started
 * @param refusals the number of those requests that exceeded a quota
 */
public record TenantUse(
    Tenant tenant,
    long keys,
    long bytes,
    long watches,
    long leases,
    long requests,
    long refusals) {}
