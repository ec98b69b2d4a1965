package io.holdfast.server.auth;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The graph of which roles include which. It has no cycles, because {@link AuthStore} rejects them.
 */
final class RoleGraph {
  private final Map<String, Role> roles;

  RoleGraph(Map<String, Role> roles) {
    this.roles = roles;
  }

  /** The roles of these names and all that they include, each once. */
  Collection<Role> withIncluded(Collection<String> names) {
    Map<String, Role> found = new LinkedHashMap<>();
    Deque<String> left = new ArrayDeque<>(names);
    while (!left.isEmpty()) {
      Role role = roles.get(left.remove());
      if (role != null && found.put(role.name(), role) == null) {
        left.addAll(role.extension().includes());
      }
    }
    return found.values();
  }

  /** Whether one role includes another, or is the same. */
  boolean reaches(String from, String to) {
    return withIncluded(Set.of(from)).stream().anyMatch(role -> role.name().equals(to));
  }

  /** Returns the number of roles in the longest chain of inclusions. */
  int longestChain() {
    Map<String, Integer> known = new HashMap<>();
    return roles.keySet().stream().mapToInt(name -> chainFrom(name, known)).max().orElse(0);
  }

  private int chainFrom(String name, Map<String, Integer> known) {
    Integer before = known.get(name);
    if (before != null) {
      return before;
    }
    Role role = roles.get(name);
    int longest = 0;
    if (role != null) {
      for (String included : role.extension().includes()) {
        longest = Math.max(longest, chainFrom(included, known));
      }
    }
    known.put(name, longest + 1);
    return longest + 1;
  }
}
