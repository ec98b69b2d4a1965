package io.holdfast.driver.admin;

import java.util.List;
import java.util.Objects;

/**
 * The status of one member.
 *
 * @param clusterId the ID of its cluster
 * @param memberId the member ID
 * @param leaderId the ID of the leader, which may be this member; 0 if it knows none
 * @param learner whether it is a non-voting member
 * @param version the etcd protocol version that it implements, such as {@code 3.6.0}
 * @param revision the store revision on this member
 * @param term the Raft term, which increases with each election
 * @param committedIndex the index of the last log entry that a quorum has
 * @param appliedIndex the index of the last entry that the member has applied
 * @param fileBytes the size of the store's file
 * @param usedBytes the part of that size that is in use
 * @param quotaBytes the usage at which writes are rejected; 0 if the member does not report it
 * @param problems the errors that the member reports
 */
public record MemberStatus(
    long clusterId,
    long memberId,
    long leaderId,
    boolean learner,
    String version,
    long revision,
    long term,
    long committedIndex,
    long appliedIndex,
    long fileBytes,
    long usedBytes,
    long quotaBytes,
    List<String> problems) {
  /** Takes an unmodifiable copy of the list. */
  public MemberStatus {
    Objects.requireNonNull(version, "version");
    problems = List.copyOf(problems);
  }

  /** Returns whether the member considers itself the leader. */
  public boolean isLeader() {
    return leaderId != 0 && leaderId == memberId;
  }
}
