package io.holdfast.server.auth;

import io.holdfast.server.mvcc.KeyRange;
import java.util.List;

/** Estimates the heap size of users, roles, tenants and their parts, in bytes. */
public final class HeapSizes {
  private static final int ITEM_BYTES = 64;

  private HeapSizes() {}

  public static long size(User user) {
    return size(user.name()) + size(user.passwordHash()) + size(user.roles());
  }

  public static long size(Role role) {
    return size(role.name())
        + size(role.extension().includes())
        + role.permissions().stream().mapToLong(permission -> size(permission.range())).sum();
  }

  public static long size(RoleContent content) {
    return size(List.copyOf(content.includes()))
        + content.permissions().stream().mapToLong(permission -> size(permission.range())).sum();
  }

  public static long size(Tenant tenant) {
    return size(tenant.name()) + size(tenant.owner()) + size(tenant.keys());
  }

  public static long size(KeyRange range) {
    return ITEM_BYTES + range.keyBytes();
  }

  public static long size(List<String> names) {
    return names.stream().mapToLong(HeapSizes::size).sum();
  }

  public static long size(String name) {
    return (long) ITEM_BYTES + name.length();
  }
}
