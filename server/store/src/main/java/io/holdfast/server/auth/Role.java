package io.holdfast.server.auth;

import java.util.List;
import java.util.Objects;

/**
 * A named set of permissions that users are granted.
 *
 * @param permissions sorted by their first key; at most one for each range
 * @param extension what else belongs to it
 */
public record Role(String name, List<Permission> permissions, RoleExtension extension) {
  /** Whoever has the role of this name may do everything, whatever permissions it lists. */
  public static final String ROOT = "root";

  /** What requests may do that nobody has signed in for, and so everybody else as well. */
  public static final String GUEST = "guest";

  /** What members do among themselves. Their certificates say who has it; no user ever does. */
  public static final String CLUSTER = "etcd-cluster";

  public Role {
    permissions = List.copyOf(permissions);
    Objects.requireNonNull(extension, "extension");
  }

  /** A role as etcd has them. */
  public Role(String name, List<Permission> permissions) {
    this(name, permissions, RoleExtension.NONE);
  }

  Role withPermissions(List<Permission> other) {
    return new Role(name, other, extension);
  }

  Role withExtension(RoleExtension other) {
    return new Role(name, permissions, other);
  }
}
