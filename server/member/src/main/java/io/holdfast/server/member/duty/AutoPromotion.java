package io.holdfast.server.member.duty;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.apply.Membership;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.usecase.MembershipChanges;
import io.holdfast.server.member.usecase.ReconfigurationRules;
import io.holdfast.server.raft.PeerProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives votes to members as soon as they have caught up: to added voters always, to learners when
 * the operator wants it so. The leader looks a few times a second while there is somebody to wait
 * for.
 */
final class AutoPromotion implements Duty {
  private static final System.Logger LOGGER = System.getLogger(AutoPromotion.class.getName());
  private static final Duration PERIOD = Duration.ofMillis(200);

  private final MemberContext member;
  private final MembershipChanges memberships;

  AutoPromotion(MemberContext member, MembershipChanges memberships) {
    this.member = member;
    this.memberships = memberships;
  }

  @Override
  public String name() {
    return "promotion";
  }

  @Override
  public Duration period() {
    return PERIOD;
  }

  @Override
  public boolean leaderOnly() {
    return true;
  }

  @Override
  public void run(long nowNanos) {
    if (member.node().status().isConfSettled() && !candidates().isEmpty()) {
      member.node().execute(() -> promoteFirstReady(member.node().progress()));
    }
  }

  private Membership membership() {
    return member.applier().members().membership();
  }

  /** Those that may get a vote once they have caught up. */
  private List<Command.MembershipChange> candidates() {
    Membership now = membership();
    List<Command.MembershipChange> candidates = new ArrayList<>();
    for (long id : now.confState().learners()) {
      if (now.isJoining(id)) {
        candidates.add(new Command.MemberJoined(id));
      } else if (member.config().autoPromoteLearners()
          && isStarted(now, id)
          && !now.isReadOnly(id)) {
        candidates.add(new Command.MemberPromote(id));
      }
    }
    // Whichever leader finds a replacement half recorded completes it, whatever its own flags say.
    for (MemberRecord learner : now.promotable()) {
      if (now.isSuccessor(learner.memberId())) {
        candidates.add(0, new Command.MemberPromote(learner.memberId()));
      }
    }
    return candidates;
  }

  private static boolean isStarted(Membership membership, long memberId) {
    return membership.find(memberId).map(MemberRecord::isStarted).orElse(false);
  }

  private void promoteFirstReady(List<PeerProgress> progress) {
    ReconfigurationRules rules =
        new ReconfigurationRules(membership(), member.identity().memberId());
    candidates().stream()
        .filter(
            candidate ->
                membership().isSuccessor(candidate.memberId())
                    || isReady(rules, candidate.memberId(), progress))
        .findFirst()
        .ifPresent(
            ready ->
                memberships
                    .change(ready)
                    .whenComplete((changed, failure) -> report(ready.memberId(), failure)));
  }

  private static boolean isReady(
      ReconfigurationRules rules, long memberId, List<PeerProgress> progress) {
    try {
      rules.checkReady(memberId, progress);
      return true;
    } catch (StoreException notYet) {
      return false;
    }
  }

  private static void report(long memberId, Throwable failure) {
    String who = "member " + Long.toHexString(memberId) + " has caught up ";
    LOGGER.log(
        System.Logger.Level.INFO,
        failure == null
            ? who + "and was promoted to a voting member"
            : who + "but could not be promoted yet: " + failure.getMessage());
  }
}
