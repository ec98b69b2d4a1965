package io.holdfast.driver.admin;

import io.holdfast.driver.Bytes;
import java.util.List;

/** Manages tenants and their quotas. On etcd, every call fails with state {@code 0A000}. */
public interface Tenants {
  /** Returns the tenants, sorted by name. Users other than root see only those that they own. */
  List<TenantUse> list();

  /**
   * Like {@link #list()}, but also includes the tenant that {@code key} belongs to, if the user may
   * write that key. For such a tenant, only the usage of keys and bytes is reported.
   */
  List<TenantUse> list(Bytes key);

  /**
   * Adds a tenant, or updates the one with the same name. Fails with state {@code 55000} if the
   * prefix overlaps another tenant's, or the owner role does not exist. Idempotent.
   */
  void set(Tenant tenant);

  /**
   * Deletes a tenant, but not its keys. A repeated call fails with state {@code 55000}, because the
   * tenant does not exist.
   */
  void delete(String name);
}
