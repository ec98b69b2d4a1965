package io.holdfast.server.auth;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What an administrator can change in a role. Order does not count for equality, but each set has
 * the same order on every member.
 */
public record RoleContent(
    Set<Permission> permissions, Set<String> includes, Set<Privilege> privileges) {
  public RoleContent {
    permissions = Collections.unmodifiableSet(new LinkedHashSet<>(permissions));
    includes = Collections.unmodifiableSet(new TreeSet<>(includes));
    privileges = Collections.unmodifiableSet(Privilege.setOf(privileges));
  }

  public static RoleContent of(
      List<Permission> permissions, List<String> includes, Set<Privilege> privileges) {
    return new RoleContent(new LinkedHashSet<>(permissions), Set.copyOf(includes), privileges);
  }

  public static RoleContent of(Role role) {
    return of(role.permissions(), role.extension().includes(), role.extension().privileges());
  }
}
