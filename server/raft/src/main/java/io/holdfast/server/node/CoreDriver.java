package io.holdfast.server.node;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.node.port.NodeObserver;
import io.holdfast.server.node.port.NodePorts;
import io.holdfast.server.node.port.SnapshotContent;
import io.holdfast.server.node.port.StateMachine;
import io.holdfast.server.raft.Input;
import io.holdfast.server.raft.Outgoing;
import io.holdfast.server.raft.PeerProgress;
import io.holdfast.server.raft.RaftCore;
import io.holdfast.server.raft.RaftStatus;
import io.holdfast.server.raft.ReadState;
import io.holdfast.server.raft.Ready;
import io.holdfast.server.raft.Rejection;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.log.EntryType;
import io.holdfast.server.raft.log.SnapshotMetadata;
import io.holdfast.server.raft.membership.ConfChange;
import io.holdfast.server.raft.message.AppendEntries;
import io.holdfast.server.raft.message.AppendEntriesResponse;
import io.holdfast.server.raft.message.ForwardPropose;
import io.holdfast.server.raft.message.InstallSnapshot;
import io.holdfast.server.raft.message.Message;
import io.holdfast.server.raft.message.ReadIndex;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * What happens in a turn of the {@link Loop}: the core is stepped with what has come in, and what
 * its {@link Ready} asks for is done in the order that the core's contract demands.
 *
 * <p>Messages are stepped one by one; all proposals of a turn become one step, and so one write and
 * one sync; all reads become one question. Nothing is acknowledged before it is durable: promises
 * to peers leave only after the sync (see {@link Persistence}), and clients are answered by the
 * state machine, which sees only entries that are durable here.
 */
final class CoreDriver implements Loop.Work {
  private static final int TICKS_AT_ONCE = 2;

  /** More than any randomised election timeout of sensible settings, in ticks. */
  private static final int LONE_TICKS_MAX = 10_000;

  private final NodeOptions options;
  private final NodePorts ports;
  private NodeObserver observer;
  private final RaftCore core;
  private final ProposalQueue proposals;
  private final ReadQueue reads;
  private final Backlog backlog;
  private final NodeCounters counters;
  private final ArrayDeque<Input> followUps = new ArrayDeque<>();
  private final ConfChanges confChanges = new ConfChanges();
  private final SnapshotArrivals snapshots;
  private final AdaptivePersistence persistence;
  private final RecoveryPoints recoveryPoints;
  private final PeerDistances distances;
  private final FollowerPacing pacing;

  /** Followers' proposals wait here, in order, while {@link #pacing} holds. */
  private final ArrayDeque<ForwardPropose> heldForwards = new ArrayDeque<>();

  private final ElectionLog elections;
  private final ApplyQueue applying;
  private final CountDownLatch leadershipGone = new CountDownLatch(1);
  private final Loop loop;

  private volatile RaftStatus status;
  private volatile boolean readsLocally;
  private volatile boolean over;
  private volatile boolean transferring;
  private long nextTickNanos;

  /** From here on the core's time is counted, so that it is above 0. */
  private final long originNanos;

  /** While this member leads: the index from which on its own term's entries are applied. */
  private long firstIndexOfLeadership = Long.MAX_VALUE;

  CoreDriver(
      NodeOptions options,
      NodePorts ports,
      RaftCore core,
      String name,
      Backlog backlog,
      NodeCounters counters) {
    this.options = options;
    this.ports = ports;
    this.core = core;
    this.backlog = backlog;
    this.counters = counters;
    proposals = backlog.proposals;
    reads = backlog.reads;
    status = core.status();
    originNanos = ports.clock().nanoTime() - 1;
    distances = new PeerDistances(options.nearNanos());
    pacing = new FollowerPacing(ports.clock(), core::progress);
    elections = new ElectionLog(ports.clock());
    snapshots = new SnapshotArrivals(ports.stateMachine());
    persistence =
        new AdaptivePersistence(
            ports,
            options.quickSyncNanos(),
            followUps::addLast,
            this::stepLater,
            this::fail,
            name + "-log",
            status);
    recoveryPoints =
        new RecoveryPoints(
            options,
            ports.stateMachine(),
            ports.runners().oneByOne(name + "-sync"),
            this::fail,
            (point, before) -> putTask(() -> pointReached(point, before)));
    applying = new ApplyQueue(ports, options.tickNanos(), core::keepAliveMessages, this::applied);
    loop = new Loop(this, ports, options.callersMayRun(), name);
  }

  /** Starts writing and the loop. */
  void start(NodeObserver told) {
    observer = told;
    persistence.start();
    loop.start();
  }

  /** Where mail for the driver is put. */
  Loop loop() {
    return loop;
  }

  /** The state after the last turn; any thread. */
  RaftStatus status() {
    return status;
  }

  /** See {@link RaftNode#readsLocally}; any thread. */
  boolean readsLocally() {
    if (readsLocally) {
      return true;
    }
    // The clock is read last: a pause before this costs the lease, one after it does no harm.
    RaftStatus now = status;
    return now.leaseEndNanos() > 0
        && !over
        && now.answersReads(ports.clock().nanoTime() - originNanos);
  }

  /** What this member, as the leader, knows of the others. */
  List<PeerProgress> progress() {
    return core.progress();
  }

  SnapshotArrivals snapshots() {
    return snapshots;
  }

  RecoveryPoints recoveryPoints() {
    return recoveryPoints;
  }

  /** Gives the leadership away, if it is held, and waits until it is gone; any thread. */
  boolean handOver(long heirId, long millisMax) throws InterruptedException {
    if (!status.isLeader() || loop.hasFailed()) {
      return false;
    }
    transferring = true;
    stepLater(new Input.TransferLeader(heirId));
    return leadershipGone.await(millisMax, TimeUnit.MILLISECONDS);
  }

  void stepLater(Input input) {
    loop.put(new Mail.Step(input));
  }

  void putTask(Runnable task) {
    loop.put(new Mail.Run(task));
  }

  private void fail(Throwable cause) {
    loop.fail(cause);
  }

  @Override
  public void begin() {
    standForElectionIfAlone();
    nextTickNanos = ports.clock().nanoTime() + options.tickNanos();
  }

  /**
   * A member that votes alone need not wait for an election timeout: time only serves to let
   * another leader be heard, and there is none.
   */
  private void standForElectionIfAlone() {
    for (int i = 0;
        i < LONE_TICKS_MAX && AdaptivePersistence.votesAlone(status) && !status.isLeader();
        i++) {
      step(Input.Tick.INSTANCE);
    }
  }

  @Override
  public void deliver(Mail mail) {
    if (mail instanceof Mail.Propose propose) {
      proposals.add(propose.proposal());
    } else if (mail instanceof Mail.Arrived arrived) {
      backlog.messageTaken();
      receive(arrived.message());
    } else if (mail instanceof Mail.Step step) {
      step(step.input());
    } else if (mail instanceof Mail.Change change) {
      changeConfig(change);
    } else if (mail instanceof Mail.Run run) {
      run.task().run();
    } else if (mail instanceof Mail.SnapshotArrived arrived) {
      snapshots.takeInHand(arrived);
      step(new Input.Receive(arrived.message()));
      snapshots.settle(arrived);
    }
  }

  private void receive(Message message) {
    if (message instanceof ForwardPropose forward && (!heldForwards.isEmpty() || isPaced())) {
      heldForwards.addLast(forward);
      return;
    }
    if (message instanceof AppendEntriesResponse response && status.isLeader()) {
      distances.answered(response, ports.clock().nanoTime()).ifPresent(followUps::addLast);
    }
    Input.Receive received = new Input.Receive(message);
    step(message instanceof ReadIndex ? at(ports.clock().nanoTime(), received) : received);
  }

  private boolean isPaced() {
    return status.isLeader() && pacing.holds();
  }

  private Input at(long nowNanos, Input input) {
    return new Input.At(nowNanos - originNanos, input);
  }

  private void changeConfig(Mail.Change change) {
    ConfChange wanted;
    try {
      wanted = change.request().decide(status, core.progress());
    } catch (RuntimeException refusal) {
      change.done().completeExceptionally(refusal);
      return;
    }
    Ready ready = stepCore(new Input.ChangeConfig(wanted));
    confChanges.asked(ready, change.done());
    handle(ready);
    stepFollowUps();
  }

  @Override
  public void gathered() {
    if (isPaced()) {
      return;
    }
    while (!heldForwards.isEmpty()) {
      step(new Input.Receive(heldForwards.removeFirst()));
    }
    while (!proposals.isEmpty()
        && status.hasLeader()
        && status.transferTarget() == 0
        && !(status.isLeader() && persistence.isBusy())) {
      List<Proposal> batch = proposals.takeBatch();
      if (batch.isEmpty()) {
        return;
      }
      List<byte[]> commands = new ArrayList<>(batch.size());
      for (int i = 0; i < batch.size(); i++) {
        commands.add(batch.get(i).command());
      }
      Optional<Rejection.Reason> rejection = stepProposal(new Input.Propose(commands));
      if (rejection.isEmpty()) {
        proposals.accepted(batch);
      } else if (rejection.get() == Rejection.Reason.TOO_MANY_UNCOMMITTED_BYTES) {
        batch.forEach(proposal -> proposals.refuse(proposal, EtcdError.TOO_MANY_REQUESTS));
      } else {
        proposals.putBack(batch);
        return;
      }
    }
  }

  private Optional<Rejection.Reason> stepProposal(Input.Propose input) {
    Ready ready = stepCore(input);
    Optional<Rejection.Reason> reason = Optional.empty();
    for (Rejection rejection : ready.rejections()) {
      if (rejection instanceof Rejection.OfProposal) {
        reason = Optional.of(rejection.reason());
      }
    }
    handle(ready);
    stepFollowUps();
    return reason;
  }

  @Override
  public void askForReads(long now) {
    do {
      if (reads.wantsToAsk(now) && status.hasLeader()) {
        Input question = new Input.ReadIndex(reads.ask(now));
        // A lease answers these reads, so the clock is read after the last of them has arrived.
        step(at(ports.clock().nanoTime(), question));
      }
    } while (!reads.leave());
    if (reads.isLate(now) && status.isLeader()) {
      step(at(now, Input.ReadsLate.INSTANCE));
    }
  }

  @Override
  public void keepTime(long turnNanos, boolean idle) {
    long now = turnNanos;
    if (!applying.isEmpty()) {
      applying.drain();
      stepFollowUps();
      now = ports.clock().nanoTime();
    }
    tick(now);
    recoveryPoints.turn(now, idle);
  }

  @Override
  public long nanosUntilDue(long now) {
    if (!applying.isEmpty()) {
      return 0;
    }
    return Math.min(
        Math.min(nextTickNanos - now, recoveryPoints.nanosUntilCommit(now)),
        status.hasLeader() ? reads.nanosUntilDue(now, status.isLeader()) : Long.MAX_VALUE);
  }

  private void tick(long now) {
    if (now < nextTickNanos) {
      return;
    }
    long due = 1 + (now - nextTickNanos) / options.tickNanos();
    if (applying.ticks(now) && status.isLeader()) {
      counters.heartbeatsLate.increment();
    }
    nextTickNanos =
        due > TICKS_AT_ONCE ? now + options.tickNanos() : nextTickNanos + due * options.tickNanos();
    for (long i = 0; i < Math.min(due, TICKS_AT_ONCE); i++) {
      step(at(now, Input.Tick.INSTANCE));
    }
    proposals.dropAbandoned();
    counters.readsFailed.add(reads.expire(now));
    elections.ticked(now);
    observer.ticked(now);
  }

  void step(Input input) {
    handle(stepCore(input));
    stepFollowUps();
  }

  private void stepFollowUps() {
    Input next;
    while ((next = followUps.pollFirst()) != null) {
      handle(stepCore(next));
    }
  }

  private Ready stepCore(Input input) {
    RaftStatus before = core.status();
    Ready ready = core.step(input);
    elections.stepped(input, before, ready);
    return ready;
  }

  /** Does what the core asks for, in the order that {@link Ready} prescribes. */
  private void handle(Ready ready) {
    if (loop.hasFailed()) {
      throw new IllegalStateException("a turn after the end");
    }
    RaftStatus before = status;
    // Before anybody is answered: who sees an answer must not find an older status.
    status = ready.status();
    boolean membersChanged = !status.hasMembersOf(before);
    if (!status.isLeader() || membersChanged) {
      readsLocally = false;
    }
    tellOfMembershipChanges(ready.entries());
    if (status.isLeader()) {
      pacing.appended(ready.entries());
    }
    sendAtOnce(ready.messages());
    if (membersChanged) {
      persistence.adapt(status);
    }
    if (ready.snapshotToInstall().isPresent()) {
      install(ready.snapshotToInstall().get(), ready);
    } else if (ready.syncRequired()
        || ready.hardState().isPresent()
        || ready.persisted().isPresent()
        || !ready.messages().isEmpty()) {
      persistence.write(ready);
    }
    applying.add(ready.committedEntries(), loop.isOwnTurn());
    List<ReadState> answers = ready.readStates();
    for (int i = 0; i < answers.size(); i++) {
      reads.answered(answers.get(i), ports.stateMachine().appliedIndex(), ports.clock().nanoTime());
    }
    for (Rejection rejection : ready.rejections()) {
      if (rejection instanceof Rejection.OfRead read) {
        reads.rejected(read.requestId());
      }
    }
    noticeChanges(before, ready.status());
  }

  private void tellOfMembershipChanges(List<Entry> logged) {
    for (int i = 0; i < logged.size(); i++) {
      if (logged.get(i).type() == EntryType.CONFIG_CHANGE) {
        observer.membershipChangeLogged(logged.get(i));
      }
    }
  }

  private void sendAtOnce(List<Outgoing> messages) {
    for (int i = 0; i < messages.size(); i++) {
      Outgoing outgoing = messages.get(i);
      if (!outgoing.afterPersist()) {
        if (outgoing.message() instanceof InstallSnapshot snapshot) {
          sendSnapshot(snapshot);
        } else {
          if (outgoing.message() instanceof AppendEntries append) {
            distances.sent(append, ports.clock().nanoTime());
          }
          ports.transport().send(outgoing.message());
        }
      }
    }
  }

  /** Sends the state as it is now, which is at least as new as what the core has in mind. */
  private void sendSnapshot(InstallSnapshot message) {
    StateMachine state = ports.stateMachine();
    SnapshotContent content = state.openSnapshot(state.confState());
    recoveryPoints.transferBegins(
        message.to(), content.metadata().index(), ports.clock().nanoTime());
    ports
        .transport()
        .sendSnapshot(
            new InstallSnapshot(message.from(), message.to(), message.term(), content.metadata()),
            content);
  }

  private void applied(List<Entry> committed) {
    long appliedIndex = committed.get(committed.size() - 1).index();
    recoveryPoints.applied(committed);
    reads.applied(appliedIndex);
    confChanges.applied(committed);
    followUps.addLast(new Input.Applied(appliedIndex));
  }

  private void noticeChanges(RaftStatus before, RaftStatus after) {
    if (after.isLeader() && (!before.isLeader() || before.term() != after.term())) {
      firstIndexOfLeadership = after.lastIndex();
      distances.forget();
      pacing.reset();
    }
    readsLocally =
        after.isLeader()
            && applying.isEmpty()
            && AdaptivePersistence.votesAlone(after)
            && ports.stateMachine().appliedIndex() >= firstIndexOfLeadership;
    if (after.role() != before.role()
        || after.leaderId() != before.leaderId()
        || after.term() != before.term()
        || !after.hasMembersOf(before)) {
      if (after.leaderId() != before.leaderId() && after.hasLeader()) {
        counters.leaderChanges.increment();
      }
      if (transferring && !after.isLeader() && after.hasLeader()) {
        leadershipGone.countDown();
      }
      observer.statusChanged(before, after);
    }
  }

  private void install(SnapshotMetadata metadata, Ready ready) {
    applying.drain();
    snapshots.install(metadata, ready, persistence);
    recoveryPoints.installed(metadata);
    counters.snapshotsInstalled.increment();
    followUps.addLast(new Input.SnapshotInstalled(metadata));
    reads.applied(metadata.index());
    confChanges.installed(metadata.index());
  }

  private void pointReached(SnapshotMetadata point, Optional<SnapshotMetadata> before) {
    if (!recoveryPoints.recorded(point)) {
      return;
    }
    long keepFrom =
        recoveryPoints.keepFromIndex(point, pacing.oldestNeededIndex(), ports.clock().nanoTime());
    step(new Input.SnapshotSaved(point, keepFrom));
    before.ifPresent(persistence::recoveryPoint);
  }

  @Override
  public void finish() {
    applying.drain();
    persistence.finish();
    recoveryPoints.finish();
  }

  @Override
  public void failed(Throwable cause) {
    over = true;
    readsLocally = false;
    ports.fatalHandler().fail(cause);
  }

  @Override
  public void end() {
    over = true;
    readsLocally = false;
    recoveryPoints.stopSyncing();
    proposals.refuseAll(EtcdError.SERVER_STOPPED);
    reads.refuseAll(EtcdError.SERVER_STOPPED);
    confChanges.end();
  }

  @Override
  public void refuse(Mail mail) {
    if (mail instanceof Mail.Propose propose) {
      proposals.refuse(propose.proposal(), EtcdError.SERVER_STOPPED);
    } else if (mail instanceof Mail.Reads) {
      reads.refuseArrivals(EtcdError.SERVER_STOPPED);
    } else if (mail instanceof Mail.Change change) {
      change.done().completeExceptionally(EtcdError.SERVER_STOPPED.asException());
    } else if (mail instanceof Mail.SnapshotArrived arrived) {
      SnapshotArrivals.refuse(arrived);
    }
  }
}
