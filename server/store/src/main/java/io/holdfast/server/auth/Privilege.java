package io.holdfast.server.auth;

import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Set;

/**
 * An admin privilege that a role can have in addition to its key permissions. The root role has all
 * of them. The codes are persisted in the store.
 */
public enum Privilege {
  /** Compact the history before a revision. */
  COMPACT(1),
  /** Add, remove, update and promote members. */
  CHANGE_MEMBERS(2),
  /** Raise and disarm alarms. */
  ALARM(3),
  DEFRAGMENT(4),
  /** Read hashes of all keys and values. */
  HASH(5),
  /** Take a snapshot of all data, including password hashes. */
  SNAPSHOT(6),
  MOVE_LEADER(7),
  DOWNGRADE(8),
  /** Read the audit log. */
  AUDIT(9),
  /** Write a value that violates a schema. */
  OVERRIDE_SCHEMA(10),
  /** Write without the approval that a prefix requires. */
  EMERGENCY_WRITE(11);

  private final int code;

  Privilege(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /**
   * Returns the privilege with a stored code.
   *
   * @throws IllegalArgumentException if no privilege has this code
   */
  public static Privilege ofCode(int code) {
    return Arrays.stream(values())
        .filter(privilege -> privilege.code == code)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("there is no privilege " + code));
  }

  /** Returns the privileges as a set in declaration order, which is the order of their codes. */
  static Set<Privilege> setOf(Collection<Privilege> privileges) {
    Set<Privilege> set = EnumSet.noneOf(Privilege.class);
    set.addAll(privileges);
    return set;
  }
}
