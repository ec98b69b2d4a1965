package io.holdfast.server.member;

import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.apply.Membership;
import io.holdfast.server.logging.WaitLog;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.member.config.StatefulSet;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.service.HealthFacts;
import io.holdfast.server.transport.Availability;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Delays the shutdown of a Kubernetes pod until the cluster can stay available without this pod's
 * member; see ADR 55.
 *
 * <p>Two members must not stop at the same time. So a member first announces that it is stopping,
 * and then checks the others one last time. If two do this at once, at least one sees the other's
 * announcement, withdraws its own, and retries after a random pause.
 */
final class StopGuard {
  private static final System.Logger LOGGER = System.getLogger(StopGuard.class.getName());
  private static final long ASK_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);
  private static final long PAUSE_MILLIS = 500;

  /**
   * After this many election timeouts without a leader, the member stops without waiting further,
   * because there is no quorum left to protect.
   */
  private static final long LEADERLESS_ELECTIONS_MAX = 10;

  private final MemberConfig config;
  private final MemberEnvironment environment;
  private final long ownId;
  private final Supplier<HealthFacts> health;
  private final Cluster cluster;
  private final WaitLog waiting = new WaitLog(LOGGER, "delaying the shutdown: ");
  private volatile Availability intent = Availability.READY;

  /** The cluster as this member sees it. */
  interface Cluster {
    Membership membership();

    boolean hasRemovedThisMember();

    /**
     * Asks another member whether it is ready, or about to stop. It reuses Raft's open connection
     * to that member, because opening a new one may fail. When Holdfast is uninstalled from
     * Kubernetes, the pods' DNS names are deleted while their existing connections still work, so
     * the cluster keeps its leader.
     */
    CompletionStage<Availability> availabilityOf(long memberId);
  }

  private record ClusterOf(Replica replica) implements Cluster {
    @Override
    public Membership membership() {
      return replica.context().applier().members().membership();
    }

    @Override
    public boolean hasRemovedThisMember() {
      return replica.removed().isDone();
    }

    @Override
    public CompletionStage<Availability> availabilityOf(long memberId) {
      return replica.peers().availability(memberId);
    }
  }

  StopGuard(Replica replica, Supplier<HealthFacts> health) {
    this(
        replica.context().config(),
        replica.context().environment(),
        replica.context().identity().memberId(),
        health,
        new ClusterOf(replica));
  }

  StopGuard(
      MemberConfig config,
      MemberEnvironment environment,
      long ownId,
      Supplier<HealthFacts> health,
      Cluster cluster) {
    this.config = config;
    this.environment = environment;
    this.ownId = ownId;
    this.health = health;
    this.cluster = cluster;
  }

  /**
   * Returns what this member tells the others about itself: whether it is ready, waits to stop, or
   * is stopping. May be called on any thread.
   */
  Availability availability() {
    return health.get().isReady() ? intent : Availability.UNREADY;
  }

  /** Announces that this member is stopping, so that the others no longer rely on it. */
  void stopping() {
    intent = Availability.STOPPING;
  }

  /** Blocks until this member may stop. Only one thread may call it. */
  void await(StatefulSet pods) throws InterruptedException {
    long patienceMillis = LEADERLESS_ELECTIONS_MAX * config.electionTimeoutMillis();
    long ledNanos = environment.clock().nanoTime();
    while (!cluster.hasRemovedThisMember()) {
      intent = Availability.STOP_PENDING;
      OptionalInt replicas = replicas(pods);
      Optional<String> obstacle = obstacle(pods, replicas);
      if (obstacle.isEmpty()) {
        stopping();
        obstacle = obstacle(pods, replicas);
      }
      HealthFacts now = health.get();
      // Restart the timeout after which this member stops anyway, as long as the cluster has a
      // working leader. Also restart it without a leader if a scale-down removes this pod: if its
      // member stopped now, the others might never have a quorum again.
      if (isSurplus(pods.ordinal(), replicas)
          || (now.hasLeader() && now.loopIdleMillis() < patienceMillis)) {
        ledNanos = environment.clock().nanoTime();
      }
      if (obstacle.isEmpty()
          || TimeUnit.NANOSECONDS.toMillis(environment.clock().nanoTime() - ledNanos)
              >= patienceMillis) {
        break;
      }
      intent = Availability.STOP_PENDING;
      waiting.log(obstacle.get(), environment.clock().nanoTime());
      environment.pause(PAUSE_MILLIS + environment.random().nextLong(PAUSE_MILLIS));
    }
    stopping();
  }

  /**
   * Returns the StatefulSet's replica count, or empty if the Kubernetes API fails. The shutdown is
   * then treated as a restart of the pod, not as a scale-down.
   */
  private static OptionalInt replicas(StatefulSet pods) {
    try {
      return OptionalInt.of(pods.replicas());
    } catch (IOException e) {
      LOGGER.log(System.Logger.Level.DEBUG, e.getMessage());
      return OptionalInt.empty();
    }
  }

  private Optional<String> obstacle(StatefulSet pods, OptionalInt replicas) {
    Membership now = cluster.membership();
    if (replicas.equals(OptionalInt.of(0)) || !now.confState().voters().contains(ownId)) {
      return Optional.empty();
    }
    if (now.voters().stream().anyMatch(one -> isSurplus(pods.ordinalOf(one).orElse(0), replicas))) {
      return Optional.of("the StatefulSet was scaled down; waiting for the removal of members");
    }
    List<String> missing = new ArrayList<>();
    int staying = 0;
    int leaving = 1;
    for (MemberRecord voter : now.voters()) {
      if (voter.memberId() != ownId) {
        Availability other = availabilityOf(voter);
        if (other == Availability.STOP_PENDING || other == Availability.STOPPING) {
          leaving++;
        } else if (other.isServing()) {
          staying++;
        }
        if (!other.isServing()) {
          missing.add(voter.isStarted() ? voter.name() : voter.peerUrls().get(0));
        }
      }
    }
    int voters = now.voters().size();
    if (staying == 0 && leaving > Math.max(1, voters / 2)) {
      // All running pods are stopping, so the whole cluster is being shut down and there is no
      // quorum to protect.
      return Optional.empty();
    }
    if (!missing.isEmpty()) {
      return Optional.of(
          "waiting until these members are ready, so that only one is down at a time: " + missing);
    }
    // With only two voters, stopping one loses the quorum, so wait for a third to join. A larger
    // cluster can be down to two while a pod's member is replaced: the former member has been
    // removed, and the new one has not been added yet.
    return voters == 2 && replicas.orElse(0) > voters
        ? Optional.of("waiting until another pod has joined the cluster")
        : Optional.empty();
  }

  private static boolean isSurplus(int ordinal, OptionalInt replicas) {
    return replicas.orElse(0) > 0 && ordinal >= replicas.getAsInt();
  }

  private Availability availabilityOf(MemberRecord other) {
    try {
      return environment.await(
          cluster.availabilityOf(other.memberId()).toCompletableFuture(), ASK_NANOS_MAX);
    } catch (CompletionException unreachable) {
      return Availability.UNREADY;
    }
  }
}
