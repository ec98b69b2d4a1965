package io.holdfast.server.configuration.change.usecase;

import com.google.common.collect.Sets;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.approval.ApprovalRules;
import io.holdfast.server.configuration.change.approval.ChosenBranches;
import io.holdfast.server.configuration.change.approval.DraftEffect.Verdict;
import io.holdfast.server.configuration.change.approval.WrittenKeys;
import io.holdfast.server.configuration.change.machine.Step;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Rolls an approved rollout back before a write that would alter which property values it changes,
 * and then lets the write proceed. The write is applied only if the keys that this check has read
 * are unchanged, so writes through other members cannot invalidate the check. Thread-safe.
 */
final class EffectGuard implements WriteCheck {
  private static final System.Logger LOGGER = System.getLogger(EffectGuard.class.getName());
  private static final KeyRange RECORDS = KeyRange.prefix(RolloutKeys.RECORDS);

  private static final int ATTEMPTS_MAX = 100;
  private static final int ATTEMPTS_WITHOUT_PRIORITY = 5;

  /**
   * The result of checking whether a write would alter the approved property changes of a rollout
   * in progress.
   *
   * @param altered the rollout that the write would alter; empty if there is none
   * @param rollBack rolls that rollout back, which must happen before the write
   * @param read the precondition that the keys read for this check are unchanged
   */
  private record Decision(
      Optional<Rollout> altered, StepRunner.Attempt<Rollout> rollBack, Precondition read) {}

  private final StepRunner steps;
  private final Lessor lessor;
  private final Turns turns = new Turns();
  private final Queue<CompletableFuture<Void>> waiting = new ConcurrentLinkedQueue<>();

  EffectGuard(StepRunner steps, Lessor lessor) {
    this.steps = steps;
    this.lessor = lessor;
  }

  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest request, Next next) {
    ApprovalRules rules = steps.gate().rules();
    if (rules.all().isEmpty()) {
      return next.proceed(request);
    }
    Optional<Operation> write = writeOf(request.command());
    Set<KeyRange> activeKeys = rules.activeKeysNear(write.stream().flatMap(WrittenKeys::of));
    return activeKeys.isEmpty()
        ? next.proceed(request)
        : new Passage(request, write.orElseThrow(), activeKeys, next).pass();
  }

  /**
   * Returns the puts and deletes of a command, if it has any. For a lease that is revoked or has
   * expired, they are the deletes of its keys.
   */
  private Optional<Operation> writeOf(Command command) {
    if (command instanceof Command.LeaseRevoke revoke) {
      List<Operation> deletes = new ArrayList<>();
      for (Key key : lessor.unsortedKeys(revoke.leaseId())) {
        deletes.add(new Command.DeleteRange(KeyRange.single(key), false));
      }
      return Optional.of(new Command.Txn(List.of(), deletes, List.of()));
    }
    return command instanceof Operation write ? Optional.of(write) : Optional.empty();
  }

  /** Returns a stage that the next {@link #tick} completes. */
  private CompletionStage<Void> nextTick() {
    CompletableFuture<Void> tick = new CompletableFuture<>();
    waiting.add(tick);
    return tick;
  }

  /** Retries the writes that have let another request go first. */
  void tick() {
    for (int count = waiting.size(); count > 0; count--) {
      waiting.remove().complete(null);
    }
  }

  /** The state of one write while this check processes it. */
  private final class Passage {
    private final WriteRequest request;
    private final Operation write;
    private final Set<KeyRange> activeKeys;
    private final Next next;
    private final WritePriority priority = new WritePriority(steps);
    private final AtomicInteger overtaken = new AtomicInteger();

    Passage(WriteRequest request, Operation write, Set<KeyRange> activeKeys, Next next) {
      this.request = request;
      this.write = write;
      this.activeKeys = activeKeys;
      this.next = next;
    }

    CompletionStage<Response<CommandResult>> pass() {
      return attempt(1).whenComplete((response, failure) -> priority.release());
    }

    /**
     * Checks the write and proposes it, and retries after a concurrent change. It reads this
     * member's local state, which is safe: if that is outdated, the write's precondition fails.
     */
    private CompletionStage<Response<CommandResult>> attempt(int number) {
      if (number > ATTEMPTS_MAX) {
        return CompletableFuture.failedStage(EtcdError.TOO_MANY_REQUESTS.asException());
      }
      long revision = steps.member().store().currentRevision();
      List<String> active = activeTargets();
      if (mustWait(active)) {
        return nextTick().thenCompose(tick -> attempt(number + 1));
      }
      CompletionStage<Optional<Response<CommandResult>>> done =
          active.isEmpty()
              ? propose(Precondition.unchanged(activeKeys, revision))
              : turns.take(active.get(0), this::inTurn);
      return done.thenCompose(
          response ->
              response.map(CompletableFuture::completedStage).orElseGet(() -> attempt(number + 1)));
    }

    /**
     * Returns the prefixes with a rollout in progress that the write could affect. The list can
     * also contain an entry by which another request asks to be applied first; see {@link
     * WritePriority}.
     */
    private List<String> activeTargets() {
      return PinnedView.retrying(
          () -> new RolloutReader(PinnedView.of(steps.member().store())).activeTargets(activeKeys));
    }

    /**
     * Whether this write must wait for another request that has asked to go first, because it kept
     * conflicting with concurrent writes (see {@link WritePriority}). The write that starts a
     * rollout never waits, because it may itself belong to that request.
     */
    private boolean mustWait(List<String> active) {
      return !priority.isClaimed()
          && !(request.requester().has(Exemption.APPROVED) && !request.precondition().isEmpty())
          && active.stream().anyMatch(WritePriority::isClaim);
    }

    private CompletionStage<Optional<Response<CommandResult>>> inTurn() {
      List<String> active = activeTargets();
      if (active.isEmpty() || mustWait(active)) {
        return CompletableFuture.completedStage(Optional.empty());
      }
      return overtaken.get() >= ATTEMPTS_WITHOUT_PRIORITY
          ? priority.claim(active.get(0)).thenCompose(claimed -> decideAndPropose())
          : decideAndPropose();
    }

    /**
     * Passes the write on, on condition that the keys that this check has read are unchanged, which
     * {@code read} expresses. Completes with empty if they have changed, so that the write must be
     * checked again. If a precondition that the request came with has failed, the returned stage
     * fails instead.
     */
    private CompletionStage<Optional<Response<CommandResult>>> propose(Precondition read) {
      return next.proceed(request.onlyIf(read))
          .thenApply(Optional::of)
          .exceptionallyCompose(
              failure -> {
                if (!StepRunner.isOvertaken(failure)
                    || !request.precondition().holdsIn(steps.member().store())) {
                  return CompletableFuture.failedStage(failure);
                }
                overtaken.incrementAndGet();
                return CompletableFuture.completedStage(Optional.empty());
              });
    }

    private CompletionStage<Optional<Response<CommandResult>>> decideAndPropose() {
      return steps
          .clientWork()
          .run(request.caller(), request::isGone, view -> decide(new RolloutReader(view)))
          .thenCompose(
              decision ->
                  decision.altered.isEmpty()
                      ? propose(decision.read)
                      : decision
                          .rollBack
                          .run()
                          .thenAccept(
                              done -> done.ifPresent(any -> rolledBack(decision.altered.get())))
                          .thenApply(checkAgain -> Optional.empty()));
    }

    /**
     * Finds an approved rollout whose property changes the write would alter. It first assumes that
     * every branch of a transaction runs. Only if that finds a rollout does it evaluate the
     * transaction's conditions, and check the branches that would really run.
     */
    private Decision decide(RolloutReader reader) {
      Decision anyBranch = decide(reader, write, Set.of());
      if (anyBranch.altered.isEmpty()) {
        return anyBranch;
      }
      ChosenBranches chosen = ChosenBranches.of(write, reader.view());
      chosen.write().success().forEach(one -> requireApplicable(one, reader.revision()));
      return decide(reader, chosen.write(), chosen.read());
    }

    private Decision decide(RolloutReader reader, Operation assumed, Set<KeyRange> compared) {
      ApprovedEffects effects = new ApprovedEffects(steps, reader);
      Set<String> ending = recordsWritten();
      Precondition read =
          Precondition.unchanged(Sets.union(activeKeys, compared), reader.revision());
      for (Stored stored : effects.approvedUnder(activeKeys)) {
        Rollout rollout = stored.rollout();
        if (ending.contains(rollout.name())) {
          continue;
        }
        Verdict verdict = effects.after(assumed, rollout, ending);
        if (!verdict.same()) {
          Step.RollBack step = new Step.RollBack(reason(rollout, assumed));
          return new Decision(
              Optional.of(rollout), steps.urgent().rollBack(reader, stored, step), read);
        }
        read = read.and(Precondition.unchanged(verdict.layers(), reader.revision()));
      }
      return new Decision(Optional.empty(), steps.nothing(reader, null), read);
    }

    /**
     * Throws early for an operation that is bound to fail when it is applied: a put with an unknown
     * lease, or a read at a future or compacted revision. Otherwise a rollout could be rolled back
     * for a write that never happens.
     */
    private void requireApplicable(Operation one, long revision) {
      if (one instanceof Command.Put put && put.leaseId() != 0 && !lessor.exists(put.leaseId())) {
        throw EtcdError.LEASE_NOT_FOUND.asException();
      }
      long wanted = one instanceof Operation.Range read ? read.query().revision() : 0;
      if (wanted > revision) {
        throw EtcdError.FUTURE_REVISION.asException();
      } else if (wanted > 0 && wanted < steps.member().store().compactRevision()) {
        throw EtcdError.COMPACTED.asException();
      }
    }

    /**
     * Returns the reason to store when this write causes a rollback. It names only the written keys
     * in layers that the rollout's application reads, so that it reveals no other application's
     * keys.
     */
    private String reason(Rollout rollout, Operation assumed) {
      List<Key> keys =
          WrittenKeys.of(assumed)
              .map(range -> ApprovalRules.ownerOf(range.start()))
              .filter(
                  key ->
                      steps
                          .gate()
                          .rules()
                          .resolve(rollout.place())
                          .layerOf(key.toString())
                          .isPresent())
              .distinct()
              .toList();
      String cause =
          request.command() instanceof Command.LeaseRevoke
              ? "the end of a lease"
              : "a write" + steps.permissions(request.caller()).by();
      // Keep the words "changed during the rollout". Scripts search for them, and the rollback
      // after a conflicting write uses them too.
      return (keys.isEmpty()
              ? cause + " in another application"
              : Texts.keys(keys) + " changed during the rollout: " + cause)
          + " would have altered its approved effect";
    }

    /**
     * Returns the names of the rollouts whose stored records this write changes. For example, the
     * write that completes a rollout changes its record.
     */
    private Set<String> recordsWritten() {
      return WrittenKeys.of(write)
          .filter(keys -> keys.isSingle() && RECORDS.containsAll(keys))
          .map(keys -> Key.of(keys.start()).toString().substring(RolloutKeys.RECORDS.length()))
          .collect(Collectors.toSet());
    }

    /** Logs that the write has rolled this rollout back, and tells the writer. */
    private void rolledBack(Rollout rollout) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "rollout " + rollout.name() + " was rolled back before a write that alters its effect");
      Permissions writer = steps.permissions(request.requester().viewer());
      request
          .requester()
          .notes()
          .accept(
              "accepted, but it has rolled back "
                  + ApprovedEffects.describe(rollout, writer)
                  + ", whose effect it alters");
    }
  }
}
