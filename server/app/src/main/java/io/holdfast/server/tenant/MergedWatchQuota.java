package io.holdfast.server.tenant;

import io.holdfast.server.member.usecase.WatchCheck;
import io.holdfast.server.mvcc.KeyRange;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Counts a watch of several ranges, such as the layers of an application, toward a tenant's quota.
 * Up to 16 ranges count as one watch.
 */
final class MergedWatchQuota implements WatchCheck {
  private static final int RANGES_PER_WATCH = 16;

  /**
   * The key ranges of one watch that lie within one tenant's prefix: the first of them, and how
   * many there are.
   */
  private record Ranges(KeyRange first, long count) {}

  private final QuotaEnforcer tenants;
  private final Map<String, Ranges> byTenant = new HashMap<>();
  private boolean closed;

  MergedWatchQuota(QuotaEnforcer tenants) {
    this.tenants = tenants;
  }

  /** Counts a range against its tenant's quotas. Throws QUOTA_OF_REQUESTS or QUOTA_OF_WATCHES. */
  @Override
  public synchronized void admit(KeyRange range) {
    Optional<String> tenant = tenants.ownerOf(range);
    if (closed || tenant.isEmpty()) {
      return;
    }
    Ranges before = byTenant.getOrDefault(tenant.get(), new Ranges(range, 0));
    if (before.count % RANGES_PER_WATCH == 0) {
      tenants.admitWatch(range);
      tenants.began(range);
    }
    byTenant.put(tenant.get(), new Ranges(before.first, before.count + 1));
  }

  @Override
  public synchronized void close() {
    closed = true;
    for (Ranges ranges : byTenant.values()) {
      for (long left = ranges.count; left > 0; left -= RANGES_PER_WATCH) {
        tenants.ended(ranges.first);
      }
    }
    byTenant.clear();
  }
}
