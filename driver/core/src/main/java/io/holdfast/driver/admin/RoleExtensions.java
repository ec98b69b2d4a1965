package io.holdfast.driver.admin;

import java.util.Optional;
import java.util.Set;

/** Manages role inheritance and privileges. On etcd, every call fails with state {@code 0A000}. */
public interface RoleExtensions {
  /**
   * Returns a role's included roles, privileges and guest status; empty if the role does not exist.
   */
  Optional<RoleExtension> get(String name);

  /**
   * Makes a role inherit everything that another role has, now or later. Fails with state {@code
   * 55000} if that would create a cycle. Idempotent.
   */
  void include(String name, String included);

  /** Reverses {@link #include}. A repeated call fails with state {@code 55000}. */
  void exclude(String name, String included);

  /** Grants admin privileges to a role. Idempotent. */
  void grantPrivileges(String name, Set<Privilege> privileges);

  /** Revokes admin privileges from a role. Idempotent. */
  void revokePrivileges(String name, Set<Privilege> privileges);
}
