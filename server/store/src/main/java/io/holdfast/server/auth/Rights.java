package io.holdfast.server.auth;

import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.PlannerKeys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The combined permissions and privileges of some roles. Immutable.
 *
 * @param planning the same with the keys that the roles may plan as readable, if there are any
 */
record Rights(
    boolean root,
    KeyCoverage readable,
    KeyCoverage writable,
    Set<Privilege> privileges,
    Optional<Rights> planning) {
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
    KeyCoverage written = KeyCoverage.of(writable);
    List<KeyRange> planned = readable.stream().flatMap(range -> plannedBy(range).stream()).toList();
    Optional<Rights> planning =
        Optional.of(planned)
            .filter(ranges -> !ranges.isEmpty())
            .map(
                ranges ->
                    KeyCoverage.of(Stream.concat(readable.stream(), ranges.stream()).toList()))
            .map(all -> new Rights(root, all, written, privileges, Optional.empty()));
    return new Rights(root, KeyCoverage.of(readable), written, privileges, planning);
  }

  private static Optional<KeyRange> plannedBy(KeyRange granted) {
    String start = new String(granted.start(), StandardCharsets.UTF_8);
    return PlannerKeys.plannedBy(start)
        .filter(any -> granted.equals(KeyRange.prefix(start)))
        .map(KeyRange::prefix);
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
