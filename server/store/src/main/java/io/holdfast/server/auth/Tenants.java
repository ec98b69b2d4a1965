package io.holdfast.server.auth;

import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** All tenants, with a lookup of the tenant that owns a key. Immutable. */
public final class Tenants {
  public static final Tenants NONE = new Tenants(new TreeMap<>());

  private final SortedMap<String, Tenant> byName;
  private final NavigableMap<Key, Tenant> byPrefix = new TreeMap<>();
  private final boolean hasDefaultTtl;

  Tenants(SortedMap<String, Tenant> byName) {
    this.byName = Collections.unmodifiableSortedMap(byName);
    byName.values().forEach(tenant -> byPrefix.put(tenant.prefix(), tenant));
    hasDefaultTtl = byName.values().stream().anyMatch(tenant -> tenant.defaultTtlSeconds() > 0);
  }

  public SortedMap<String, Tenant> byName() {
    return byName;
  }

  public boolean isEmpty() {
    return byName.isEmpty();
  }

  /** Returns whether any tenant has a default time to live for its keys. */
  public boolean hasDefaultTtl() {
    return hasDefaultTtl;
  }

  /** Returns the tenant that owns all keys of a range. Tenant prefixes never overlap. */
  public Optional<Tenant> ownerOf(KeyRange range) {
    Map.Entry<Key, Tenant> candidate = byPrefix.floorEntry(Key.of(range.start()));
    return Optional.ofNullable(candidate)
        .map(Map.Entry::getValue)
        .filter(tenant -> tenant.owns(range));
  }
}
