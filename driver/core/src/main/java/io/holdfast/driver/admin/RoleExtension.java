package io.holdfast.driver.admin;

import java.util.List;
import java.util.Set;

/**
 * The attributes of a role other than its permissions.
 *
 * @param includes the roles that it inherits from, which may include further roles
 * @param privileges its own privileges, without inherited ones
 * @param forGuests whether unauthenticated requests have this role
 */
public record RoleExtension(List<String> includes, Set<Privilege> privileges, boolean forGuests) {
  /** Makes unmodifiable copies of the collections. */
  public RoleExtension {
    includes = List.copyOf(includes);
    privileges = Set.copyOf(privileges);
  }
}
