package io.holdfast.server.auth;

import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.Arrays;
import java.util.Objects;

/**
 * A part of the key space that belongs to one team, with its quotas.
 *
 * @param prefix the prefix of the keys that belong exclusively to this tenant
 * @param owner the role that owns the tenant; its users' leases count toward the tenant's quota
 * @param defaultTtlSeconds the time to live of a key that is put without a lease; 0 for no expiry
 */
public record Tenant(
    String name, Key prefix, String owner, TenantQuotas quotas, long defaultTtlSeconds) {
  public Tenant {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(prefix, "prefix");
    Objects.requireNonNull(owner, "owner");
    Objects.requireNonNull(quotas, "quotas");
  }

  public KeyRange keys() {
    return KeyRange.prefix(prefix.bytes());
  }

  /** Whether all keys of a range are this tenant's. */
  public boolean owns(KeyRange range) {
    byte[] start = range.start();
    byte[] begin = prefix.bytes();
    if (start.length < begin.length
        || !Arrays.equals(start, 0, begin.length, begin, 0, begin.length)) {
      return false;
    }
    KeyRange own = keys();
    return range.isSingle()
        || own.isOpenEnded()
        || !range.isOpenEnded() && Arrays.compareUnsigned(range.end(), own.end()) <= 0;
  }

  /** Returns whether a key could belong to both tenants. */
  boolean overlaps(Tenant other) {
    return owns(KeyRange.single(other.prefix)) || other.owns(KeyRange.single(prefix));
  }
}
