package io.holdfast.server.member;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.MemberRemovedException;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.MachineEnvironment;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.member.duty.Duties;
import io.holdfast.server.member.duty.Enrolment;
import io.holdfast.server.member.opening.Resources;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.usecase.UseCases;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.raft.RaftStatus;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.service.ClusterService;
import io.holdfast.server.service.ElectionService;
import io.holdfast.server.service.Extensions;
import io.holdfast.server.service.HealthFacts;
import io.holdfast.server.service.KeyValueService;
import io.holdfast.server.service.LeaseService;
import io.holdfast.server.service.LockService;
import io.holdfast.server.service.MaintenanceService;
import io.holdfast.server.service.MemberCounters;
import io.holdfast.server.service.WatchService;
import io.holdfast.server.token.OpenIdTokens;
import io.holdfast.server.transport.Availability;
import io.holdfast.server.transport.PeerSecurity;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * One running member: the place where the rooms are put together, without any framework.
 *
 * <p>{@link #start} checks the configuration, opens log and store, brings them together, and starts
 * the node and the transport; it returns when recovery is done, not when a leader is known: {@link
 * #joined} tells that. {@link #close} ends in good order. A member that can no longer keep its
 * promises ends the whole process.
 *
 * <p>All methods may be called by any thread.
 */
public final class Member implements AutoCloseable {
  private static final long TRANSFER_MILLIS_MAX = 500;
  private static final long DRAIN_MILLIS_MAX = 300;

  /**
   * For commands of followers that hear of the next leader a little later; they get them back. On a
   * busy machine they may hear it a tenth of a second later.
   */
  private static final long LATECOMERS_MILLIS = 200;

  /** Committed but not applied entries with which a member still counts as caught up. */
  private static final long LAG_MAX = 5000;

  private final Resources resources;
  private final Replica replica;
  private final UseCases useCases;
  private final Duties duties;
  private final MemberContext context;
  private final Enrolment enrolment;
  private final Optional<OpenIdTokens> issuer;
  private final StopGuard stop;
  private boolean handedOver;
  private volatile boolean closed;

  /**
   * Starts a member that ends the process when it has to end itself.
   *
   * @throws StartupException when it cannot start with this configuration, with what to do about it
   */
  public static Member start(MemberConfig config) {
    return start(config, PeerSecurity.plaintext());
  }

  /** The same with protected connections to other members. */
  public static Member start(MemberConfig config, PeerSecurity security) {
    return start(config, new MachineEnvironment(security));
  }

  /** The same somewhere else than on this machine, as far as the member can tell. */
  public static Member start(MemberConfig config, MemberEnvironment environment) {
    Resources resources = new Resources();
    try {
      return new Member(resources, Stages.build(config, environment, resources));
    } catch (RuntimeException | Error e) {
      resources.close();
      throw e;
    }
  }

  /** Sets going what is made. */
  private Member(Resources resources, Stages stages) {
    this.issuer = stages.issuers().stream().filter(one -> !one.options().listed()).findFirst();
    this.resources = resources;
    this.replica = stages.replica();
    this.useCases = stages.useCases();
    this.duties = stages.duties();
    context = replica.context();
    enrolment = new Enrolment(context, replica.commands(), duties.comparison(), replica.timer());
    stop = new StopGuard(replica, this::health);
    replica.start(new AnswersToPeers(replica, useCases, duties, this::availability));
    duties.start();
    enrolment.begin();
  }

  /** No pod joins a restored cluster before it is secured, because it would accept clients. */
  private Availability availability() {
    return duties.bootstrap().isSecuringRestore() || !duties.revision().done().isDone()
        ? Availability.UNREADY
        : stop.availability();
  }

  /** What requests, responses and events reserve their memory from. */
  public MemoryBudget memory() {
    return replica.heap().budget();
  }

  public KeyValueService keyValues() {
    return useCases.keyValues();
  }

  public LeaseService leases() {
    return useCases.leases();
  }

  public WatchService watches() {
    return useCases.watches();
  }

  public AuthService auth() {
    return useCases.auth();
  }

  /** The OIDC issuer whose tokens this member accepts. */
  public Optional<OpenIdTokens> issuer() {
    return issuer;
  }

  public Extensions extensions() {
    return useCases.extensions();
  }

  public LockService locks() {
    return useCases.locks();
  }

  public ElectionService elections() {
    return useCases.elections();
  }

  public ClusterService cluster() {
    return useCases.cluster();
  }

  public MaintenanceService maintenance() {
    return useCases.maintenance();
  }

  /** The cluster's id; unsigned. */
  public long clusterId() {
    return context.identity().clusterId();
  }

  /** This member's id; unsigned. */
  public long memberId() {
    return context.identity().memberId();
  }

  /**
   * Completes once this member has a leader, has caught up with it, and has told the others its
   * name and client URLs.
   */
  public CompletionStage<Void> joined() {
    return enrolment.joined().minimalCompletionStage();
  }

  /**
   * Completes when this member learns that it was removed from its cluster, with what to say about
   * it. Whoever runs the member closes it then: it can do nothing any more.
   */
  public CompletionStage<MemberRemovedException> removed() {
    return replica.removed().minimalCompletionStage();
  }

  /**
   * Completes when clients may be accepted: at once, or with {@code --initial-root-password-file}
   * when this member's state has authentication enabled. A restored member also needs its revision.
   */
  public CompletionStage<Void> secured() {
    return CompletableFuture.allOf(duties.bootstrap().done(), duties.revision().done());
  }

  /** Frees the memory that only the startup needed. It pauses, so call it before clients come. */
  public void releaseStartupMemory() {
    duties.releaseStartupMemory();
  }

  /** The ids of those whose votes count, as far as this member knows. */
  Set<Long> voterIds() {
    return context.node().status().confState().voters();
  }

  /** What health probes decide from. */
  public HealthFacts health() {
    RaftStatus raft = context.node().status();
    long idleNanos = context.nanoTime() - context.node().lastTurnNanos();
    return new HealthFacts(
        true,
        TimeUnit.NANOSECONDS.toMillis(Math.max(0, idleNanos)),
        raft.leaderId(),
        enrolment.isComplete() && raft.commitIndex() - raft.appliedIndex() <= LAG_MAX,
        context.applier().members().membership().isJoining(memberId()),
        context.node().hasFailed(),
        replica.heap().isFull());
  }

  /** The figures for metrics. */
  public MemberCounters counters() {
    return MemberFigures.of(replica, useCases, duties);
  }

  /**
   * If this member is the pod of a StatefulSet, blocks until the cluster can spare it. The member
   * goes on serving.
   */
  public void awaitDispensable() throws InterruptedException {
    if (context.config().statefulSet().isPresent()) {
      stop.await(context.config().statefulSet().get());
    }
  }

  /**
   * Hands the leadership over if there is somebody to take it. The member goes on serving, until it
   * is closed. Only the first call does something.
   */
  public synchronized void handOver() throws InterruptedException {
    if (handedOver) {
      return;
    }
    handedOver = true;
    stop.stopping();
    if (context.node().handOver(heir(), TRANSFER_MILLIS_MAX)) {
      context.environment().pause(LATECOMERS_MILLIS);
    }
  }

  /**
   * Hands the leadership over, refuses new commands, answers those under way, makes everything
   * durable and closes the files. May be called more than once.
   */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    enrolment.joined().completeExceptionally(EtcdError.SERVER_STOPPED.asException());
    duties.close();
    boolean interrupted = false;
    try {
      handOver();
      replica.commands().drain(DRAIN_MILLIS_MAX);
      context.node().stop();
    } catch (InterruptedException e) {
      interrupted = true;
    }
    replica.commands().stop();
    resources.close();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Who is to lead next: of the other voters the one that is most likely in step. */
  private Optional<Long> heir() {
    Set<Long> others = new TreeSet<>(context.node().status().confState().voters());
    others.remove(memberId());
    return replica.peers().longestConnected(others);
  }

  MemberContext context() {
    return context;
  }
}
