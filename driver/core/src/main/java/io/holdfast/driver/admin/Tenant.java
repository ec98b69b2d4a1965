package io.holdfast.driver.admin;

import io.holdfast.driver.Bytes;
import java.time.Duration;
import java.util.Objects;

/**
 * A part of the key space that belongs to one team.
 *
 * @param prefix the prefix of the keys that belong exclusively to this tenant
 * @param owner the role whose users belong to the tenant
 * @param quotas its resource limits
 * @param defaultTtl the time to live of keys that are put without a lease; zero for no expiry
 */
public record Tenant(
    String name, Bytes prefix, String owner, TenantQuotas quotas, Duration defaultTtl) {
  /** Rejects null arguments. */
  public Tenant {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(prefix, "prefix");
    Objects.requireNonNull(owner, "owner");
    Objects.requireNonNull(quotas, "quotas");
    Objects.requireNonNull(defaultTtl, "defaultTtl");
  }
}
