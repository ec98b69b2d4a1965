package io.holdfast.server.configuration.change.usecase;

import com.google.common.base.Ascii;
import com.google.common.collect.Sets;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.auth.Role;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Draft;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.machine.Findings;
import io.holdfast.server.configuration.change.machine.Step;
import io.holdfast.server.configuration.check.EffectModel;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.configuration.model.SkippedApproval;
import io.holdfast.server.configuration.model.StoreErrors;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.ClientWork;
import io.holdfast.server.member.replica.CommandPath;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.SecretService;
import io.holdfast.server.undo.Annotation;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs changes to drafts and rollouts with optimistic concurrency: it reads the latest state,
 * builds a transaction from it, and starts over if the state has changed meanwhile.
 *
 * @param exemptions the write checks and limits from which all its writes are exempt
 */
record StepRunner(
    MemberContext member,
    ClientWork clientWork,
    CommandPath commands,
    Set<Exemption> exemptions,
    RecordIndex index,
    ApprovalCheck gate,
    RolloutUseCases.Checks checks) {
  private static final int ATTEMPTS_MAX = 10;
  private static final int CHANGE_BYTES = 64;
  private static final int TITLE_CHARS_MAX = 80;
  private static final int ID_CHARS = 12;
  private static final int EVENTS_MAX = 100;

  /**
   * One try at writing a prepared transaction. An empty result means that the keys it was built
   * from have changed, so it must be built again.
   */
  @FunctionalInterface
  interface Attempt<T> {
    CompletionStage<Optional<Response<T>>> run();
  }

  /** The attempt of a request that has nothing to write. */
  record Unchanged<T>(Response<T> response) implements Attempt<T> {
    @Override
    public CompletionStage<Optional<Response<T>>> run() {
      return CompletableFuture.completedStage(Optional.of(response));
    }
  }

  EffectModel effects() {
    return checks.effects();
  }

  SecretService secrets() {
    return checks.secrets();
  }

  /** Whether all members know the events of rollouts, and lists of shared layers as drafts. */
  boolean isUpgraded() {
    return member.applier().members().featureLevel().includes(FeatureLevel.EVENTS);
  }

  /** Returns a name such as revert-NAME. If that is taken, a part of the new ID is appended. */
  String freeName(RolloutReader reader, String verb, Rollout original, String id) {
    String name = verb + "-" + Ascii.truncate(original.title(), TITLE_CHARS_MAX, "");
    return index.named(reader, name).isEmpty() ? name : name + "-" + id.substring(0, ID_CHARS);
  }

  /**
   * Returns an attempt that first runs {@code changes} through the write checks as a dry run, as if
   * they were approved, and runs {@code step} only if they pass.
   */
  <T> Attempt<T> ifValid(
      Requester who, RolloutReader reader, List<Change> changes, Attempt<T> step) {
    if (changes.isEmpty()) {
      return step;
    }
    Command.Txn checked = new Transaction(reader).changeAll(changes).build();
    Requester approved = who.with(exemptions).with(Set.of(Exemption.APPROVED));
    return () -> commands.chain().dryRun(approved, checked).thenCompose(valid -> step.run());
  }

  private CompletionStage<Response<CommandResult.Txn>> submit(
      Requester who, Command.Txn txn, Precondition precondition) {
    return commands
        .chain()
        .submit(new WriteRequest(who.with(exemptions), txn).onlyIf(precondition))
        .thenApply(done -> done.map(CommandResult.Txn.class::cast));
  }

  /**
   * Submits a transaction that is exempt from the approval check. Unlike a client's write, it may
   * change keys under an approval rule, and the reserved keys that store rollouts.
   */
  CompletionStage<Response<CommandResult.Txn>> approved(Requester who, Command.Txn txn) {
    return submit(who.with(Set.of(Exemption.APPROVED)), txn, Precondition.NONE);
  }

  ApplicationDirectory directory(RolloutReader reader, Caller caller) {
    return checks.directories().open(reader.view(), caller);
  }

  Permissions permissions(Caller caller) {
    return new Permissions(member.applier().auth(), caller);
  }

  long nowMillis() {
    return member.environment().wallMillis();
  }

  String newId() {
    return HexFormat.of().toHexDigits(member.environment().random().nextLong())
        + HexFormat.of().toHexDigits(member.environment().random().nextLong());
  }

  RolloutFinder lookup(RolloutReader reader, Permissions permissions) {
    return new RolloutFinder(index, reader, permissions);
  }

  /**
   * Returns the approval rules that cover these changes. It examines all values without checking
   * permissions, so use it only for a caller who may read every changed key.
   */
  Approval approval(RolloutReader reader, List<Change> changes) {
    return approval(reader, changes, key -> true);
  }

  Approval approval(RolloutReader reader, List<Change> changes, Predicate<Key> readable) {
    return Approval.of(gate.rules(), new ApprovedEffects(this, reader), changes, readable);
  }

  /** Returns the rollouts of a target that are in progress. */
  Stream<Stored> active(RolloutReader reader, String target) {
    return index
        .of(reader, target)
        .filter(Summary::isActive)
        .flatMap(reader::recordOf)
        .filter(one -> one.rollout().isActive() && one.rollout().target().equals(target));
  }

  /**
   * Returns the rollouts in progress that change an application's layers, whatever their target is.
   */
  Stream<Stored> activeChanging(RolloutReader reader, ApplicationKeys owner) {
    return index
        .changing(reader, owner)
        .filter(Summary::isActive)
        .flatMap(reader::recordOf)
        .filter(one -> one.rollout().isActive());
  }

  /** Returns a runner whose writes do not queue behind those of clients. */
  StepRunner urgent() {
    return new StepRunner(
        member,
        clientWork,
        commands,
        Set.of(Exemption.LARGE, Exemption.URGENT),
        index,
        gate,
        checks);
  }

  /**
   * Returns a runner whose writes are accepted even if the store is full, from a small reserve of
   * space.
   */
  StepRunner withReserve() {
    Set<Exemption> all = Set.copyOf(Sets.union(exemptions, Set.of(Exemption.RESERVE)));
    return new StepRunner(member, clientWork, commands, all, index, gate, checks);
  }

  /**
   * Returns a worker that shares threads fairly with other users, stays within the memory budget,
   * and stops when the caller disconnects.
   */
  Worker workerOf(Requester who) {
    return workerOf(who, List.of());
  }

  /**
   * Returns the worker on which to process a request that contains key changes. While the work
   * runs, the size of the changes counts against the user's memory limit.
   */
  Worker workerOf(Requester who, List<Change> changes) {
    long bytes = changes.stream().mapToLong(one -> CHANGE_BYTES + one.sizeBytes()).sum();
    return new Worker() {
      @Override
      public <T> CompletionStage<T> run(Function<StoreView, T> work) {
        return clientWork.admit(
            who.caller(), bytes, () -> clientWork.run(who.caller(), who.gone(), work));
      }
    };
  }

  <T> CompletionStage<Response<T>> read(Worker worker, Function<RolloutReader, T> work) {
    return worker.run(
        view ->
            new Response<>(member.header(view.revision()), work.apply(new RolloutReader(view))));
  }

  <T> CompletionStage<Response<T>> take(
      Requester who, Function<RolloutReader, Attempt<T>> decision) {
    return take(workerOf(who), decision);
  }

  /**
   * Runs a read-modify-write cycle: {@code decision} reads the store and prepares a transaction,
   * which is then written. The cycle is repeated if the keys it read have changed meanwhile.
   */
  <T> CompletionStage<Response<T>> take(
      Worker worker, Function<RolloutReader, Attempt<T>> decision) {
    return take(worker, decision, ATTEMPTS_MAX);
  }

  <T> CompletionStage<Response<T>> take(
      Worker worker, Function<RolloutReader, Attempt<T>> decision, int attemptsLeft) {
    if (attemptsLeft == 0) {
      return CompletableFuture.failedStage(
          new StoreException(EtcdError.ROLLOUT_STATE, "others keep changing its keys; retry"));
    }
    return read(worker, decision)
        .thenCompose(decided -> decided.body().run())
        .thenCompose(
            done ->
                done.map(CompletableFuture::completedStage)
                    .orElseGet(() -> take(worker, decision, attemptsLeft - 1)));
  }

  <T> Attempt<T> write(Requester elevated, Transaction transaction, T result) {
    return writeDirectly(elevated.with(Set.of(Exemption.APPROVED)), transaction, result);
  }

  /**
   * Returns an attempt that writes a transaction as a direct write, to which approval rules apply.
   */
  <T> Attempt<T> writeDirectly(Requester who, Transaction transaction, T result) {
    return () ->
        submit(who, transaction.build(), transaction.precondition())
            .thenApply(
                done ->
                    done.body().succeeded()
                        ? Optional.of(new Response<>(done.header(), result))
                        : Optional.<Response<T>>empty())
            .exceptionallyCompose(
                StoreErrors.replacing(EtcdError.PRECONDITION_FAILED, Optional.empty()));
  }

  <T> Attempt<T> nothing(RolloutReader reader, T result) {
    return new Unchanged<>(new Response<>(member.header(reader.revision()), result));
  }

  /**
   * Completes a rollout: one transaction writes its changes, marks it as completed and deselects
   * its instances.
   */
  Attempt<Rollout> complete(
      RolloutReader reader,
      Requester elevated,
      Stored stored,
      List<Change> changes,
      Approval approval,
      String why,
      Findings findings) {
    Rollout active = stored.rollout();
    Rollout completed = active.completed(why, nowMillis()).with(findings);
    Transaction transaction =
        approval
            .underRules(active, new Publication(this, reader).writes(elevated, active, changes))
            .markCompleted(active.draft())
            .deactivate(active, another(reader, active))
            .store(completed, stored.modRevision());
    if (active.run().options().restart()) {
      transaction.awaitRestart(active.draft(), Participants.of(reader, active).unchosen());
    }
    return write(publishing(elevated, completed), transaction, completed);
  }

  /**
   * Returns the requester for a write that publishes a rollout, annotated with the text that the
   * application's change history will show. The annotation names the rollout, its author and its
   * approver. Its message joins the draft's message, the reason for a skipped approval and the
   * request's own message, in that order.
   */
  static Requester publishing(Requester who, Rollout rollout) {
    return publishing(who, rollout, DeadlineSteps.markOf(rollout.draft()));
  }

  static Requester publishing(Requester who, Rollout rollout, Optional<String> mark) {
    Draft draft = rollout.draft();
    List<String> approvers = rollout.timeline().approversOfRun();
    String origin =
        "rollout "
            + rollout.title()
            + (draft.author().isEmpty() ? "" : ", written by " + draft.author())
            + (approvers.isEmpty() ? "" : ", approved by " + String.join(" and ", approvers))
            + rollout
                .timeline()
                .run()
                .last(Event.Kind.STAGES_SKIPPED)
                .map(skip -> ", " + skip.headline())
                .orElse("")
            + mark.map(text -> ", " + text).orElse("");
    Optional<SkippedApproval> skipped = rollout.timeline().skippedApproval();
    String message =
        Stream.of(
                draft.message(),
                skipped.map(SkippedApproval::reason).orElse(""),
                who.annotation().message())
            .filter(text -> !text.isEmpty())
            .distinct()
            .collect(Collectors.joining("; "));
    return who.annotated(
        new Annotation(0, message, skipped.map(skip -> skip.mark(origin)).orElse(origin)));
  }

  private Optional<String> another(RolloutReader reader, Rollout ending) {
    return index
        .of(reader, ending.target())
        .filter(Summary::isActive)
        .map(Summary::name)
        .filter(name -> !name.equals(ending.name()))
        .findFirst();
  }

  /**
   * Rolls a rollout back. If the store is too full to update the record, it still deselects the
   * instances, because deletes are always accepted, and then fails.
   */
  Attempt<Rollout> rollBack(RolloutReader reader, Stored stored, Step.RollBack step) {
    Event event = Event.of(Event.Kind.ROLLED_BACK, "", nowMillis(), step.summary());
    return rollBack(reader, starter(stored.rollout(), "RollBack"), stored, step, event);
  }

  Attempt<Rollout> rollBack(
      RolloutReader reader, Requester elevated, Stored stored, Step.RollBack step, Event event) {
    Rollout active = stored.rollout();
    Rollout ended =
        active.ended(Rollout.State.ROLLED_BACK, step.reason(), event).with(step.findings());
    Attempt<Rollout> whole =
        withReserve()
            .write(
                elevated,
                new Transaction(reader)
                    .deactivate(active, another(reader, active))
                    .store(ended, stored.modRevision()),
                ended);
    Command.Txn release = new Transaction(reader).unassign(active).build();
    return () ->
        whole
            .run()
            .exceptionallyCompose(
                failure ->
                    StoreErrors.is(failure, EtcdError.NO_SPACE)
                        ? approved(elevated, release)
                            .thenCompose(released -> CompletableFuture.failedStage(failure))
                        : CompletableFuture.failedStage(failure));
  }

  /**
   * Returns the requester for the writes with which the leader advances a rollout. The audit log
   * attributes them to the user who started it.
   */
  Requester starter(Rollout rollout, String call) {
    AuthState auth = member.applier().auth();
    Origin origin = new Origin("", "Rollouts/" + call, nowMillis());
    String user = rollout.start().user();
    Caller caller;
    if (!auth.isEnabled()) {
      caller = new Caller.Anonymous(origin);
    } else if (user.isEmpty()) {
      caller = Caller.CLUSTER;
    } else {
      caller = new Caller.SignedIn(user, auth.revision(), origin, List.of(Role.ROOT));
    }
    // The write runs with the root role, but its schema checks may read only the values that the
    // user who started the rollout may read now.
    Caller viewer =
        caller instanceof Caller.SignedIn
            ? auth.fromOutside(user, rollout.start().signature().tokenRoles())
            : caller;
    return Requester.of(viewer)
        .as(caller, Permissions.exemptions(rollout.start().overridesSchema()));
  }

  /** Whether a write was refused because the state it was based on has changed. */
  static boolean isOvertaken(Throwable failure) {
    return StoreErrors.is(failure, EtcdError.PRECONDITION_FAILED);
  }

  static StoreException wrongState(Rollout rollout, String remedy) {
    return new StoreException(
        EtcdError.ROLLOUT_STATE,
        rollout.title() + " is " + rollout.describeState() + "; " + remedy);
  }

  /**
   * Refuses what would add to the events of a rollout that has the maximum. An undo is never
   * refused.
   */
  static void requireRoomForEvent(Rollout rollout) {
    if (rollout.events().size() >= EVENTS_MAX) {
      throw wrongState(rollout, "it has " + EVENTS_MAX + " events; let it end, or create it again");
    }
  }
}
