package io.holdfast.driver.admin;

import java.util.List;
import java.util.Optional;

/**
 * Manages users, and enables or disables authentication.
 *
 * <p>Passwords are not retained, so the caller may clear the array after the call. They are limited
 * to 72 bytes of UTF-8.
 */
public interface Users {
  /** Returns the names of all users. */
  List<String> list();

  /** Returns a user with its roles; empty if it does not exist. */
  Optional<User> get(String name);

  /**
   * Adds a user without roles. A repeated call fails with state {@code 55000}, because the user
   * exists.
   */
  void add(String name, char[] password);

  /**
   * Adds a user who authenticates only with a certificate whose common name is {@code name}. A
   * repeated call fails with state {@code 55000}, because the user exists.
   */
  void addWithoutPassword(String name);

  /** Changes a user's password, and invalidates the sessions of the old one. Idempotent. */
  void changePassword(String name, char[] password);

  /**
   * Deletes a user. A repeated call fails with state {@code 55000}, because the user does not
   * exist.
   */
  void delete(String name);

  /** Grants an existing role to a user. Idempotent. */
  void grantRole(String name, String role);

  /**
   * Revokes a role from a user. A repeated call fails with state {@code 55000}, because the user
   * does not have the role.
   */
  void revokeRole(String name, String role);

  /** Returns whether authentication is enabled. Requires no credentials. */
  boolean isAuthenticationOn();

  /**
   * Enables authentication. This connection becomes unusable if it has no user. Fails with state
   * {@code 55000} unless the user {@code root} exists with the role {@code root}. Idempotent.
   */
  void enableAuthentication();

  /**
   * Disables authentication, giving every client full access. Keeps users and roles. Idempotent.
   */
  void disableAuthentication();
}
