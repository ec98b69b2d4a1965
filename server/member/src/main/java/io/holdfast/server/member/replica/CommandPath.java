package io.holdfast.server.member.replica;

import io.holdfast.server.apply.ClusterLevel;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.PendingRequests;
import io.holdfast.server.apply.SpaceCost;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.crypto.EncryptionRules;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.IndeterminateException;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.opening.DiskSpace;
import io.holdfast.server.node.Proposal;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.WritePhase;
import io.holdfast.server.undo.Annotation;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The way of a command: checked, registered, encoded, proposed; answered on the loop thread when
 * this member has applied it, or given up when its time is over.
 */
public final class CommandPath {
  /** Above the largest draft with its former values, and below what a peer accepts. */
  private static final int LARGE_BYTES_MAX = 40 << 20;

  private static final Requester CLUSTER = Requester.of(Caller.CLUSTER, Exemption.MAINTENANCE);

  private final WriteChain chain = new WriteChain(this::append);
  private final MemberContext member;
  private final PendingRequests pending;
  private final TimeoutCauses causes;
  private final SpaceKeeper space;
  private final SpaceReserve reserve;
  private final RoomCompactor room;
  private final WriteAnnotations annotations;
  private final ClusterLevels levels;
  private final HeapUse heap;
  private final RulesMemory rulesMemory;
  private final CatchUpGate gate;
  private final LongAdder failed = new LongAdder();
  private volatile boolean draining;

  CommandPath(
      MemberContext member,
      PendingRequests pending,
      TimeoutCauses causes,
      DiskSpace disk,
      WriteAnnotations annotations,
      ClusterLevels levels,
      HeapUse heap,
      CatchUpGate gate) {
    this.gate = gate;
    this.heap = heap;
    this.rulesMemory = new RulesMemory(member);
    this.annotations = annotations;
    this.levels = levels;
    this.member = member;
    this.pending = pending;
    this.causes = causes;
    this.reserve = new SpaceReserve(disk);
    this.room = new RoomCompactor(member, heap, this::propose);
    this.space =
        new SpaceKeeper(
            member.identity().memberId(),
            member.config().effectiveQuotaBytes(),
            disk,
            member.applier(),
            this::propose);
    chain.add(WritePhase.CAPACITY, this::checkCapacity);
  }

  /** The only way into the log. */
  public WriteChain chain() {
    return chain;
  }

  /** What use cases pass before they judge a write by this member's state. */
  public CatchUpGate gate() {
    return gate;
  }

  /** What refuses commands for lack of space. */
  public SpaceKeeper space() {
    return space;
  }

  /** Whether the quota, the disk or the key index has no room for a command. */
  public boolean isFullFor(Command command) {
    long cost = SpaceCost.bytes(command);
    return cost > 0 && (heap.isFull() || space.lacks(cost));
  }

  /** Measures the free space. It is called about ten times a second, by one thread. */
  public void checkSpace(long nowNanos) {
    room.tick();
    space.tick(nowNanos, room.mayMakeRoom());
    if (!heap.isFull() && !space.lacks(1)) {
      reserve.refill();
    }
  }

  /** Commands that were refused, or whose outcome was not learned in time. */
  public long failedTotal() {
    return failed.sum() + gate.failedTotal();
  }

  /** Commands that wait for their outcome, or for this member to catch up. */
  public int pendingCount() {
    return pending.size() + gate.waitingCount();
  }

  /**
   * Proposes a command and answers under a header.
   *
   * @param caller on whose behalf; checked before by the use case, and again when it is applied
   * @param body makes the answer of the result; on the loop thread
   */
  public <T> CompletionStage<Response<T>> execute(
      Caller caller, Command command, Function<CommandResult, T> body) {
    return chain
        .submit(new WriteRequest(Requester.of(caller), command))
        .thenApply(done -> done.map(body));
  }

  private CompletionStage<Response<CommandResult>> checkCapacity(
      WriteRequest write, WriteCheck.Next next) {
    Command command = write.command();
    if (levels.isBelowFloor()) {
      return recordLevel().thenCompose(done -> checkCapacity(write, next));
    }
    if (write.requester().has(Exemption.RESERVE) && isFullFor(command) && reserve.take(write)) {
      return next.proceed(write);
    }
    long cost = SpaceCost.bytes(command);
    long size = space.sizeBytes();
    return room.delays(cost, size)
        ? room.awaitRoom(cost)
            .thenCompose(
                fits ->
                    fits ? checkCapacity(write, next) : checkLimits(write, space.sizeBytes(), next))
        : checkLimits(write, size, next);
  }

  private CompletionStage<Response<CommandResult>> checkLimits(
      WriteRequest write, long size, WriteCheck.Next next) {
    Command command = write.command();
    heap.check(command);
    Optional<CompletionStage<Void>> refusal = space.refusal(command, size);
    if (refusal.isPresent()) {
      failed.increment();
      return refusal
          .get()
          .thenCompose(raised -> CompletableFuture.failedStage(EtcdError.NO_SPACE.asException()));
    }
    long rulesBytes;
    try {
      rulesBytes = rulesMemory.reserve(command);
    } catch (StoreException tooLarge) {
      heap.budget().countRefusal();
      return CompletableFuture.failedStage(tooLarge);
    }
    CompletionStage<Response<CommandResult>> answer = next.proceed(write);
    return rulesBytes == 0
        ? answer
        : answer.whenComplete((done, failure) -> rulesMemory.release(rulesBytes));
  }

  /** The end of the chain. Encoding encrypts the values, so no exemption can skip that. */
  private CompletionStage<Response<CommandResult>> append(WriteRequest write) {
    if (draining) {
      failed.increment();
      return CompletableFuture.failedStage(EtcdError.NO_LEADER.asException());
    }
    long start = member.nanoTime();
    PendingRequests.Pending request;
    try {
      request = register(write, start + member.requestTimeoutNanos());
    } catch (StoreException e) {
      failed.increment();
      return CompletableFuture.failedStage(e);
    }
    Requester who = write.requester();
    boolean own = who.has(Exemption.MAINTENANCE);
    String type = MeasuredWork.nameOf(write.command());
    CompletableFuture<Response<CommandResult>> answer = new CompletableFuture<>();
    request
        .result()
        .whenComplete(
            (result, failure) -> {
              member.config().timings().request(type, failure == null, member.nanoTime() - start);
              if (failure == null) {
                answer.complete(new Response<>(member.header(result.revision()), result));
                gate.applied(start);
              } else {
                answer.completeExceptionally(own ? failure : explain(failure, start));
              }
            });
    Ticket ticket = new Ticket(request, own ? who.gone() : () -> false);
    int bytesMax = who.has(Exemption.LARGE) ? LARGE_BYTES_MAX : member.config().maxRequestBytes();
    if (request.entry().length > bytesMax + write.precondition().sizeBytes()) {
      ticket.refused(EtcdError.REQUEST_IS_TOO_LARGE);
    } else {
      member.node().propose(ticket);
    }
    return answer;
  }

  /** Records what all members support, if the log says something else. */
  public CompletionStage<?> recordLevel() {
    Optional<ClusterLevel> level = levels.toRecord();
    return level.isPresent()
        ? propose(new Command.SetClusterLevel(level.get()))
        : CompletableFuture.completedStage(null);
  }

  /**
   * Proposes a command of the cluster's own. The stage fails as those of the key-value service do.
   */
  public CompletionStage<?> propose(Command command) {
    return propose(command, () -> true);
  }

  /**
   * The same for a command that is left out when it is no longer wanted before the log has it.
   *
   * @param wanted asked by any thread
   */
  public CompletionStage<?> propose(Command command, BooleanSupplier wanted) {
    return chain.submit(new WriteRequest(CLUSTER.until(() -> !wanted.getAsBoolean()), command));
  }

  /** Encodes again if the encryption rules changed before {@link EarlierWrites} could see it. */
  private PendingRequests.Pending register(WriteRequest write, long deadlineNanos) {
    Annotation annotation = annotations.of(write);
    while (true) {
      EncryptionRules encodedBy = member.config().encryption().rules();
      PendingRequests.Pending request =
          pending.register(
              write.caller(), annotation, write.precondition(), write.command(), deadlineNanos);
      if (encodedBy.equals(member.config().encryption().rules())) {
        return request;
      }
      pending.fail(request.id(), EtcdError.REQUEST_CANCELED.asException());
    }
  }

  /** Gives up what has waited too long. */
  public void expire(long nowNanos) {
    if (pending.size() > 0) {
      pending.expire(nowNanos);
    }
  }

  /** Says why an outcome was not learned in time, as far as it can be told. */
  private Throwable explain(Throwable failure, long startNanos) {
    if (failure instanceof IndeterminateException unknown) {
      failed.increment();
      if (unknown.error() == EtcdError.TIMEOUT) {
        return new IndeterminateException(causes.of(startNanos));
      }
    }
    return failure;
  }

  /**
   * Takes no more commands, and waits for the outcome of those under way. What is refused from now
   * on was certainly not executed, and clients know that of this refusal.
   */
  public void drain(long millisMax) throws InterruptedException {
    draining = true;
    gate.drain();
    for (long waited = 0; pending.size() > 0 && waited < millisMax; waited++) {
      member.environment().pause(1);
    }
  }

  /** Gives up everything that waits. */
  public void stop() {
    pending.failAll(EtcdError.SERVER_STOPPED);
    room.fail(EtcdError.SERVER_STOPPED.asException());
  }

  /** A registered command on its way into the log. */
  private final class Ticket implements Proposal {
    private final PendingRequests.Pending request;
    private final BooleanSupplier withdrawn;

    Ticket(PendingRequests.Pending request, BooleanSupplier withdrawn) {
      this.request = request;
      this.withdrawn = withdrawn;
    }

    @Override
    public byte[] command() {
      return request.entry();
    }

    @Override
    public boolean abandoned() {
      return request.result().isDone() || withdrawn.getAsBoolean();
    }

    @Override
    public void refused(EtcdError reason) {
      failed.increment();
      pending.fail(request.id(), reason.asException());
    }
  }
}
