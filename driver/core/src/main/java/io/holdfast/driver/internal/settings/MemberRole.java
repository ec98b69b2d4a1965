package io.holdfast.driver.internal.settings;

/** The part that a member has in its cluster, as far as it is known. */
public enum MemberRole {
  UNKNOWN,
  LEADER,
  FOLLOWER,
  LEARNER
}
