package io.holdfast.driver.admin;

import io.holdfast.driver.KeyRange;
import java.util.List;
import java.util.Optional;

/** Manages role-based access control: users have roles, and roles have permissions. */
public interface Roles {
  /** Returns the names of all roles. */
  List<String> list();

  /** Returns a role with its permissions; empty if it does not exist. */
  Optional<Role> get(String name);

  /**
   * Adds a role without permissions. A repeated call fails with state {@code 55000}, because the
   * role exists.
   */
  void add(String name);

  /**
   * Deletes a role and revokes it from every user. A repeated call fails with state {@code 55000},
   * because the role does not exist.
   */
  void delete(String name);

  /** Grants a permission to a role, replacing any for exactly the same range. Idempotent. */
  void grantPermission(String name, Permission permission);

  /**
   * Revokes a role's permission for exactly this range. A repeated call fails with state {@code
   * 55000}, because the permission does not exist.
   */
  void revokePermission(String name, KeyRange range);

  /** Returns the API for role inheritance and privileges, which etcd does not have. */
  RoleExtensions extensions();
}
