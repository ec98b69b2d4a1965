package io.holdfast.server.member.replica;

import io.holdfast.server.apply.Applier;
import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.apply.Membership;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.member.opening.MemberIdentity;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.node.RaftNode;
import io.holdfast.server.service.ResponseHeader;

/**
 * What every use case of a member needs: who it is, its node and its state.
 *
 * @param toldAtStart the members as others told them to one that joins, before the log tells it
 */
public record MemberContext(
    MemberConfig config,
    MemberIdentity identity,
    MemberEnvironment environment,
    Membership toldAtStart,
    RaftNode node,
    Applier applier) {
  /**
   * Whether this member is a learner. One that joins is what the others have called it until it has
   * applied its own addition; one that starts again before that does not know, and takes itself for
   * a learner: it is behind, and its clients should go to a voter.
   */
  public boolean isLearner() {
    Membership applied = applier.members().membership();
    long self = identity.memberId();
    if (applied.find(self).isPresent() || applied.isRemoved(self)) {
      return applied.isLearner(self);
    }
    return toldAtStart.find(self).map(MemberRecord::learner).orElse(!applied.isEmpty());
  }

  /** The monotonic clock's reading. */
  public long nanoTime() {
    return environment.clock().nanoTime();
  }

  /** The header of an answer made at a revision. */
  public ResponseHeader header(long revision) {
    return new ResponseHeader(
        identity.clusterId(), identity.memberId(), revision, node.status().term());
  }

  /** The header of an answer made now. */
  public ResponseHeader header() {
    return header(store().currentRevision());
  }

  /** The store as it is now; to be asked for anew at each use, as a snapshot may replace it. */
  public MvccStore store() {
    return applier.store();
  }

  /** See {@link MemberConfig#requestTimeoutNanos}. */
  public long requestTimeoutNanos() {
    return config.requestTimeoutNanos();
  }
}
