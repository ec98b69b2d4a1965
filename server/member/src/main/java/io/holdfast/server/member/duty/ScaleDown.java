package io.holdfast.server.member.duty;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.logging.WaitLog;
import io.holdfast.server.member.config.StatefulSet;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.usecase.MembershipChanges;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * A background task that removes members from the cluster after their StatefulSet was scaled down.
 * It removes one member per run, and the leader last. Scaling to zero replicas counts as stopping
 * the whole cluster, and removes no member.
 */
final class ScaleDown implements Duty {
  private static final System.Logger LOGGER = System.getLogger(ScaleDown.class.getName());
  private static final Duration PERIOD = Duration.ofSeconds(3);

  private final MemberContext member;
  private final MembershipChanges memberships;
  private final StatefulSet pods;
  private final Executor worker;
  private final WaitLog failures = new WaitLog(LOGGER, "the membership does not follow replicas: ");
  private volatile boolean busy;

  ScaleDown(
      MemberContext member, MembershipChanges memberships, StatefulSet pods, Executor worker) {
    this.member = member;
    this.memberships = memberships;
    this.pods = pods;
    this.worker = worker;
  }

  @Override
  public String name() {
    return "scale-down";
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
    if (!busy) {
      busy = true;
      worker.execute(this::removeOne);
    }
  }

  private void removeOne() {
    try {
      int replicas = pods.replicas();
      Optional<MemberRecord> surplus =
          surplus(
              pods,
              replicas,
              member.applier().members().membership().members().values(),
              member.identity().memberId());
      if (surplus.isPresent()) {
        Command.MemberRemove removal = new Command.MemberRemove(surplus.get().memberId());
        member
            .environment()
            .await(memberships.change(removal).toCompletableFuture(), member.requestTimeoutNanos());
      }
    } catch (IOException e) {
      failures.log(e.getMessage(), member.nanoTime());
    } catch (CompletionException e) {
      failures.log("a removal failed and will be retried: " + e.getCause(), member.nanoTime());
    } finally {
      busy = false;
    }
  }

  /**
   * Returns a member whose pod a scale-down removes, because its ordinal is {@code replicas} or
   * higher. The leader is returned only if it is the last such member. Returns empty if there is
   * none, or if {@code replicas} is 0.
   */
  static Optional<MemberRecord> surplus(
      StatefulSet pods, int replicas, Collection<MemberRecord> members, long leaderId) {
    return members.stream()
        .filter(one -> replicas > 0 && pods.ordinalOf(one).orElse(-1) >= replicas)
        .min(Comparator.comparing(one -> one.memberId() == leaderId));
  }
}
