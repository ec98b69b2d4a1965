package io.holdfast.server.auth;

import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The combined permissions and privileges of some roles. Immutable. */
record Rights(boolean root, KeyCoverage readable, KeyCoverage writable, Set<Privilege> privileges) {
  static final Rights NONE = new Rights(false, KeyCoverage.NOTHING, KeyCoverage.NOTHING, Set.of());

  static Rights of(boolean root, Collection<Role> roles) {
    List<KeyRange> readable = new ArrayList<>();
    List<KeyRange> writable = new ArrayList<>();
    Set<Privilege> privileges = EnumSet.noneOf(Privilege.class);
    for (Role role : roles) {
      for (Permission permission : role.permissions()) {
        if (permission.kind().allows(AccessKind.READ)) {
          readable.add(permission.range());
        }
        if (permission.kind().allows(AccessKind.WRITE)) {
          writable.add(permission.range());
        }
      }
      privileges.addAll(role.extension().privileges());
    }
    return new Rights(root, KeyCoverage.of(readable), KeyCoverage.of(writable), privileges);
  }

  KeyCoverage of(AccessKind kind) {
    return kind == AccessKind.WRITE ? writable : readable;
  }

  boolean has(Privilege privilege) {
    return root || privileges.contains(privilege);
  }

  /** Returns whether the roles grant any permission or privilege at all. */
  boolean allowSomething() {
    return root
        || readable != KeyCoverage.NOTHING
        || writable != KeyCoverage.NOTHING
        || !privileges.isEmpty();
  }
}
