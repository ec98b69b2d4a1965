package io.holdfast.driver.admin;

import java.util.List;
import java.util.Objects;

/**
 * A user account.
 *
 * @param name the user's name
 * @param roles the names of the user's roles
 */
public record User(String name, List<String> roles) {
  /** Takes an unmodifiable copy of the list. */
  public User {
    Objects.requireNonNull(name, "name");
    roles = List.copyOf(roles);
  }
}
