package io.holdfast.driver.admin;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import java.util.List;
import java.util.Optional;

/** What users may do: a user has roles, and a role has permissions. */
public interface Roles {
  /** The names of all roles. */
  List<String> list();

  /** A role and its permissions; empty if there is none of that name. */
  Optional<Role> get(String name);

  /**
   * Adds a role without any permission. If it is repeated, it fails with state {@code 55000}: the
   * name exists.
   */
  void add(String name);

  /**
   * Deletes a role, and takes it from every user. If it is repeated, it fails with state {@code
   * 55000}: there is no such role.
   */
  void delete(String name);

  /**
   * Gives a role a permission, in place of the one that it has for exactly the same range.
   * Repeatable.
   */
  void grantPermission(String name, Permission permission);

  /**
   * Takes the permission for exactly this range from a role. If it is repeated, it fails with state
   * {@code 55000}: there is no such permission.
   */
  void revokePermission(String name, KeyRange range);

  /**
   * What roles have beyond those of etcd: other roles, and privileges.
   *
   * @throws HoldfastException with state {@code 0A000} if the driver cannot look after them
   */
  default RoleExtensions extensions() {
    throw new HoldfastException(
        ErrorState.NOT_SUPPORTED, getClass().getName() + " supports only etcd's role operations");
  }
}
