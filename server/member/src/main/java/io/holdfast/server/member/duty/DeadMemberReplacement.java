package io.holdfast.server.member.duty;

import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.apply.Membership;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.usecase.MembershipChanges;
import io.holdfast.server.member.usecase.ReconfigurationRules;
import io.holdfast.server.raft.PeerProgress;
import io.holdfast.server.raft.RaftStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A background task of the leader that replaces a voter with a standby learner once the voter has
 * been unreachable for a long time. No member is removed if there is no such learner, or if some
 * member's release does not support replacement. A new leader starts measuring that time from zero.
 * Time during which the leader's own process was paused does not count.
 */
final class DeadMemberReplacement implements Duty {
  private static final System.Logger LOGGER =
      System.getLogger(DeadMemberReplacement.class.getName());

  /**
   * Of the time between two runs of this task, at most this much counts towards how long a voter
   * has been unreachable. A longer gap means that this member itself was paused, and so could not
   * have heard from the voter.
   */
  private static final long COUNTED_GAP_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  private final MemberContext member;
  private final MembershipChanges memberships;
  private final Duration patience;

  // Since when each unreachable voter has been silent, by member ID. This field and the next three
  // are accessed only on the Raft loop.
  private final Map<Long, Long> silentSinceNanos = new TreeMap<>();
  private final Set<Long> reported = new HashSet<>();
  private long term;
  private long lookedNanos;

  private volatile boolean replacing;

  DeadMemberReplacement(MemberContext member, MembershipChanges memberships, Duration patience) {
    this.member = member;
    this.memberships = memberships;
    this.patience = patience;
  }

  @Override
  public String name() {
    return "replacement";
  }

  @Override
  public Duration period() {
    return TICK;
  }

  @Override
  public boolean leaderOnly() {
    return true;
  }

  @Override
  public void run(long nowNanos) {
    member.node().execute(this::look);
  }

  private void look() {
    RaftStatus status = member.node().status();
    if (status.term() != term) {
      term = status.term();
      silentSinceNanos.clear();
    }
    List<PeerProgress> progress = member.node().progress();
    List<Long> silent =
        progress.stream()
            .filter(peer -> peer.voter() && !peer.recentlyActive())
            .map(PeerProgress::memberId)
            .filter(id -> id != status.memberId())
            .toList();
    silentSinceNanos.keySet().retainAll(silent);
    reported.retainAll(silent);
    long now = member.nanoTime();
    long pausedNanos = Math.max(0, now - lookedNanos - COUNTED_GAP_NANOS_MAX);
    lookedNanos = now;
    silentSinceNanos.replaceAll((id, since) -> since + pausedNanos);
    for (long id : silent) {
      long since = silentSinceNanos.computeIfAbsent(id, first -> now);
      if (now - since >= patience.toNanos() && status.isConfSettled() && !replacing) {
        replace(id, progress);
      }
    }
  }

  private void replace(long deadId, List<PeerProgress> progress) {
    Membership membership = member.applier().members().membership();
    ReconfigurationRules rules = new ReconfigurationRules(membership, member.identity().memberId());
    Optional<MemberRecord> spare =
        membership.promotable().stream()
            .filter(learner -> rules.mayReplace(deadId, learner.memberId(), progress))
            .findFirst();
    if (spare.isPresent()) {
      replacing = true;
      memberships
          .replace(deadId, spare.get().memberId())
          .whenComplete(
              (changed, failure) -> {
                replacing = false;
                report(
                    deadId,
                    failure == null
                        ? "it was removed, and "
                            + spare.get().name()
                            + " was promoted in its place; add a new learner"
                        : "replacing it failed: " + failure.getMessage());
              });
    } else if (reported.add(deadId)) {
      report(deadId, "no learner can take its place: add one with `holdfast member add --learner`");
    }
  }

  private void report(long deadId, String outcome) {
    LOGGER.log(
        System.Logger.Level.WARNING,
        "member "
            + Long.toHexString(deadId)
            + " was unreachable for "
            + patience.toSeconds()
            + " s; "
            + outcome);
  }
}
