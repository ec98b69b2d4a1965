package io.holdfast.driver.admin;

import java.util.List;
import java.util.Objects;

/**
 * A set of permissions that users can have.
 *
 * @param name the role's name
 * @param permissions what it allows
 */
public record Role(String name, List<Permission> permissions) {
  /** Takes an unmodifiable copy of the list. */
  public Role {
    Objects.requireNonNull(name, "name");
    permissions = List.copyOf(permissions);
  }
}
