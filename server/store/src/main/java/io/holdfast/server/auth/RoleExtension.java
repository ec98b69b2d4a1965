package io.holdfast.server.auth;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The attributes of a role that etcd's roles lack: included roles and privileges. Immutable.
 *
 * @param includes the names of the roles that it inherits from; sorted and distinct
 * @param forGuests whether unauthenticated requests have the role. True for {@link Role#GUEST},
 *     unless it was created by an earlier release, in which that name was not special
 */
public record RoleExtension(List<String> includes, Set<Privilege> privileges, boolean forGuests) {
  /** The extension of a role without includes or privileges, as most roles are. */
  public static final RoleExtension NONE = new RoleExtension(List.of(), Set.of(), false);

  public RoleExtension {
    includes = List.copyOf(new TreeSet<>(includes));
    privileges = Collections.unmodifiableSet(Privilege.setOf(privileges));
  }

  RoleExtension withIncluded(String role) {
    Set<String> more = new TreeSet<>(includes);
    more.add(role);
    return new RoleExtension(List.copyOf(more), privileges, forGuests);
  }

  RoleExtension withoutIncluded(String role) {
    Set<String> fewer = new TreeSet<>(includes);
    fewer.remove(role);
    return new RoleExtension(List.copyOf(fewer), privileges, forGuests);
  }

  RoleExtension withPrivileges(Set<Privilege> added) {
    Set<Privilege> more = Privilege.setOf(privileges);
    more.addAll(added);
    return new RoleExtension(includes, more, forGuests);
  }

  RoleExtension withoutPrivileges(Set<Privilege> removed) {
    Set<Privilege> fewer = Privilege.setOf(privileges);
    fewer.removeAll(removed);
    return new RoleExtension(includes, fewer, forGuests);
  }
}
