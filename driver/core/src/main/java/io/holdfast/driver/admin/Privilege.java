package io.holdfast.driver.admin;

/** An admin privilege that a role can have in addition to its key permissions. */
public enum Privilege {
  /** Compact the history before a revision. */
  COMPACT,
  /** Add, remove, update and promote members. */
  CHANGE_MEMBERS,
  /** Raise and disarm alarms. */
  ALARM,
  /** Release unused space to the file system. */
  DEFRAGMENT,
  /** Read hashes of all keys and values. */
  HASH,
  /** Take a snapshot of all data, including password hashes. */
  SNAPSHOT,
  /** Transfer leadership. */
  MOVE_LEADER,
  /** Start and end a cluster downgrade. */
  DOWNGRADE,
  /** Read the audit log. */
  AUDIT,
  /** Write a value that violates a schema. */
  OVERRIDE_SCHEMA,
  /** Write without the approval that a prefix requires. */
  EMERGENCY_WRITE
}
