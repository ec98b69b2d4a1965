package io.holdfast.server.simulation;

import io.holdfast.server.auth.AccessKind;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Users, roles and single keys, as simply as they can be written down: what a cluster allows is
 * held against this.
 *
 * @param enabled whether any of it counts
 * @param rolesOf by user
 * @param includes by role
 * @param permissions by role and key
 */
record AccessModel(
    boolean enabled,
    SortedMap<String, SortedSet<String>> rolesOf,
    SortedMap<String, SortedSet<String>> includes,
    SortedMap<String, SortedMap<String, AccessKind>> permissions) {
  /** Who does not say who they are. */
  static final String NOBODY = "";

  static final String GUEST = "guest";

  /** Users and roles that have nothing yet. */
  static AccessModel of(Set<String> users, Set<String> roles) {
    AccessModel model = new AccessModel(true, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    users.forEach(user -> model.rolesOf.put(user, new TreeSet<>()));
    roles.forEach(role -> model.includes.put(role, new TreeSet<>()));
    roles.forEach(role -> model.permissions.put(role, new TreeMap<>()));
    return model;
  }

  /** A copy that can be changed without changing this one. */
  AccessModel copy(boolean nowEnabled) {
    SortedMap<String, SortedSet<String>> users = new TreeMap<>();
    rolesOf.forEach((user, roles) -> users.put(user, new TreeSet<>(roles)));
    SortedMap<String, SortedSet<String>> inner = new TreeMap<>();
    includes.forEach((role, roles) -> inner.put(role, new TreeSet<>(roles)));
    SortedMap<String, SortedMap<String, AccessKind>> keys = new TreeMap<>();
    permissions.forEach((role, held) -> keys.put(role, new TreeMap<>(held)));
    return new AccessModel(nowEnabled, users, inner, keys);
  }

  boolean allows(String user, String key, AccessKind kind) {
    if (!enabled) {
      return true;
    }
    Set<String> names = new HashSet<>(rolesOf.getOrDefault(user, new TreeSet<>()));
    names.add(GUEST);
    return names.stream().anyMatch(role -> grants(role, key, kind));
  }

  private boolean grants(String role, String key, AccessKind kind) {
    AccessKind held = permissions.get(role).get(key);
    return held != null && held.allows(kind)
        || includes.get(role).stream().anyMatch(inner -> grants(inner, key, kind));
  }

  /** Whether one role includes another, or is the same. */
  boolean reaches(String from, String to) {
    return from.equals(to) || includes.get(from).stream().anyMatch(inner -> reaches(inner, to));
  }
}
