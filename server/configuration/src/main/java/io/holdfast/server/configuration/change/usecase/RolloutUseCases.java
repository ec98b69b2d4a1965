package io.holdfast.server.rollout.usecase;

import io.grpc.Status;
import io.holdfast.api.holdfastpb.ChangeSet;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.usecase.ApplicationDeletion;
import io.holdfast.server.member.usecase.ApplicationRecords;
import io.holdfast.server.member.usecase.DraftService;
import io.holdfast.server.member.usecase.EffectModel;
import io.holdfast.server.member.usecase.LayerRecord;
import io.holdfast.server.member.usecase.Notice;
import io.holdfast.server.member.usecase.OtherMembers;
import io.holdfast.server.member.usecase.OutdatedInstances;
import io.holdfast.server.member.usecase.PendingRestores;
import io.holdfast.server.member.usecase.RolloutActivity;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rollout.ApprovalRule;
import io.holdfast.server.rollout.Change;
import io.holdfast.server.rollout.Deadline;
import io.holdfast.server.rollout.Draft;
import io.holdfast.server.rollout.Joining;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutKeys;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.RolloutReader.Stored;
import io.holdfast.server.rollout.Texts;
import io.holdfast.server.rollout.machine.Instance;
import io.holdfast.server.rollout.machine.Names;
import io.holdfast.server.rollout.machine.Run;
import io.holdfast.server.rollout.machine.Stage;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Extensions;
import io.holdfast.server.service.Plan;
import io.holdfast.server.service.PlanService;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.SecretService;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * The entry point for requests about drafts, rollouts and approval rules. It passes each to the
 * class that handles it.
 */
public final class RolloutUseCases {
  /**
   * The changes of a request: those sent earlier in the first {@code uploadedParts} requests of an
   * upload, followed by {@code changes}.
   */
  public record ChangeSet(long uploadId, int uploadedParts, List<Change> changes) {}

  /**
   * A draft to create.
   *
   * @param note a text that is shown with the draft's property changes; empty for none
   */
  public record NewDraft(
      String name, String target, String message, boolean replace, String note, Deadline deadline) {
    public NewDraft(String name, String target, String message, boolean replace, String note) {
      this(name, target, message, replace, note, Deadline.NONE);
    }

    public NewDraft(String name, String target, String message, boolean replace) {
      this(name, target, message, replace, "");
    }
  }

  /**
   * Identifies a rollout by its name and, unless {@code draftId} is empty, also by its draft's ID.
   */
  public record Name(String name, String draftId) {
    /**
     * Returns the draft ID that the reviewer sent, in {@code draftId} or as {@code NAME@ID}.
     * Returns empty if they sent none that belongs to this draft.
     */
    Optional<String> reviewedId(Rollout rollout) {
      return Optional.of(draftId.isEmpty() ? name.substring(name.indexOf('@') + 1) : draftId)
          .filter(id -> Draft.ownId(id).equals(rollout.draft().id()));
    }
  }

  /**
   * A rollout with its current status.
   *
   * @param draftId the draft's ID or, for a possible approver, the ID to approve it with; see
   *     {@link ApprovedEffects#reviewId}
   * @param chosen the IDs of the selected instances
   * @param waitingFor what the rollout waits for; empty unless it is in progress or still restarts
   *     instances
   * @param stillRunning the instances that wait for a restart. After a rollback, those that started
   *     with the changes
   * @param unconfirmed how many instances have not yet confirmed that they run with the completed
   *     rollout's values
   * @param revertedBy the name of the revert that has undone it, or an empty text
   */
  public record Status(
      Rollout rollout,
      String draftId,
      boolean needsApproval,
      boolean mayApprove,
      List<Instance> instances,
      Set<String> chosen,
      List<Key> conflicts,
      String waitingFor,
      Names stillRunning,
      Names restartCandidates,
      int unconfirmed,
      String revertedBy) {
    Status(Rollout rollout, boolean needsApproval, boolean mayApprove) {
      this(rollout, rollout.draft().id(), needsApproval, mayApprove);
    }

    Status(Rollout rollout, String draftId, boolean needsApproval, boolean mayApprove) {
      this(
          rollout,
          draftId,
          needsApproval,
          mayApprove,
          List.of(),
          Set.of(),
          List.of(),
          "",
          Names.NONE,
          Names.NONE,
          0,
          "");
    }

    Status withOutdated(Names outdated, int notReported) {
      return new Status(
          rollout,
          draftId,
          needsApproval,
          mayApprove,
          instances,
          chosen,
          conflicts,
          waitingFor,
          outdated,
          restartCandidates,
          notReported,
          revertedBy);
    }

    public static Status of(Rollout rollout) {
      return new Status(rollout, false, false);
    }
  }

  /**
   * Whether reverting a rollout also restarts the application's instances, so that they load the
   * restored values.
   */
  public enum RevertRestarts {
    /** The revert restarts the instances only if the rollout being reverted did. */
    LIKE_ROLLOUT,
    ALWAYS,
    NEVER;

    /**
     * Converts the {@code restart} and {@code noRestart} flags of a request. Throws INVALID_ROLLOUT
     * if both are set.
     */
    public static RevertRestarts of(boolean restart, boolean noRestart) {
      if (restart && noRestart) {
        throw StepRunner.invalid("specify either restart or noRestart");
      }
      if (restart) {
        return ALWAYS;
      }
      return noRestart ? NEVER : LIKE_ROLLOUT;
    }
  }

  /**
   * The change of one key in a draft, as shown to a user.
   *
   * @param conflict whether the key's stored value has changed since the draft was created
   * @param secret whether the key's old or new value has to be masked
   */
  public record KeyDiff(Change change, boolean conflict, boolean secret) {}

  /** One page of a draft's changes. {@code parts} is the total number of pages. */
  public record Diff(String draftId, int parts, List<KeyDiff> keys) {}

  /**
   * One page of the changes that a selected instance applies on top of the stored values.
   *
   * @param parts the total number of pages
   * @param completedRevision the revision that published the changes, or 0 if none has
   */
  public record Overlay(int parts, List<Change> changes, long completedRevision) {}

  private final MemberContext member;
  private final StepRunner steps;
  private final ApprovalCheck gate;
  private final EffectGuard guard;
  private final Uploads uploads;
  private final Drafts drafts;
  private final Controls controls;
  private final Controls urgent;
  private final ControlWorkers workers;
  private final Joins joins;
  private final RolloutDriver driver;
  private final WaitingDrafts waiting;
  private final DeadlineTimer deadlines;
  private final OtherMembers others;
  private final Extensions extensions;

  /** Reads whether the store has any rollouts, and tracks their changes from now on. */
  public RolloutUseCases(FeatureContext context, ApprovalCheck gate) {
    Replica replica = context.replica();
    Set<Exemption> large = Set.of(Exemption.LARGE);
    this.member = replica.context();
    RecordIndex index = gate.records();
    replica.heap().include(index::heapBytes);
    member.applier().addListener(index);
    this.extensions = context.useCases().extensions();
    this.steps =
        new StepRunner(
            member,
            replica.clientWork(),
            replica.commands(),
            large,
            index,
            gate,
            () -> extensions.get(EffectModel.class),
            context::directory);
    this.guard = new EffectGuard(steps, replica.lessor());
    this.workers =
        new ControlWorkers(
            replica.reads(), replica.heap().budget(), name -> context.thread("-rollout-" + name));
    this.gate = gate;
    this.uploads = new Uploads(steps);
    this.drafts = new Drafts(steps.withReserve());
    this.controls = new Controls(steps);
    this.urgent = new Controls(steps.urgent());
    this.joins = new Joins(steps, workers.overlays, replica.lessor());
    this.others = context.useCases().others();
    ChangeNotifier signals = new ChangeNotifier();
    member.applier().addListener(signals);
    this.driver = new RolloutDriver(steps.urgent(), workers, signals, replica.lessor());
    this.deadlines = new DeadlineTimer(steps.urgent().withReserve(), workers.largeDrafts);
    this.waiting = new WaitingDrafts(steps, workers.largeDrafts);
  }

  /**
   * Advances rollouts and undoes due temporary changes if this member is the leader, and resumes
   * delayed writes on any member. Called several times a second.
   */
  public void tick(long nowNanos) {
    driver.tick(nowNanos);
    waiting.tick(nowNanos);
    deadlines.tick(nowNanos);
    guard.tick(nowNanos);
  }

  /** Returns the check that rolls back an approved rollout before a write alters its effect. */
  public WriteCheck guard() {
    return guard;
  }

  /** Returns the check that keeps unapproved values from taking effect at a deadline. */
  public WriteCheck newDeadlineGuard() {
    return new DeadlineGuard(steps);
  }

  public PendingRestores pendingRestores() {
    return new RestoreForecast(steps);
  }

  public DeadlineTimer deadlines() {
    return deadlines;
  }

  public WaitingDrafts waiting() {
    return waiting;
  }

  public AlertUseCases alerts() {
    return new AlertUseCases(steps, workers.calls);
  }

  public StartUseCases starts() {
    return new StartUseCases(steps);
  }

  public Previews previews() {
    return new Previews(steps, extensions);
  }

  public Notice.Source notices() {
    return new RolloutNotices(steps);
  }

  public RolloutActivity activity() {
    return new RolloutEntries(steps, () -> extensions.get(OutdatedInstances.class));
  }

  public DraftService shared() {
    return new SharedDrafts(steps, this);
  }

  public ApplicationDeletion.Part deletion() {
    return new RolloutDeletion(steps, this);
  }

  public ApplicationRecords records() {
    return new RolloutPurge(steps);
  }

  public RolloutMetrics metrics() {
    return driver.metrics(gate.emergenciesTotal());
  }

  /**
   * Stores one piece of a set of changes that is too large for one request. Returns the upload's
   * ID, which is new if {@code uploadId} is 0.
   */
  public CompletionStage<Response<Long>> upload(
      Requester who, long uploadId, int part, List<Change> all) {
    return uploads.upload(who, uploadId, part, all);
  }

  /**
   * Writes a set of changes atomically, in one revision. A change can require that its key still
   * has a given modification revision. The result lists the keys for which that is not the case,
   * and is empty if the changes were written.
   */
  public CompletionStage<Response<List<Key>>> apply(Requester who, ChangeSet changes) {
    return uploads.apply(who, changes);
  }

  public CompletionStage<Response<Status>> create(Requester who, NewDraft draft, ChangeSet set) {
    String user = uploads.owner(who.caller());
    return uploads.consuming(
        who.caller(),
        set,
        steps.take(
            steps.workerOf(who, set.changes()),
            reader -> drafts.create(reader, who, draft, uploads.changes(reader, user, set))));
  }

  public CompletionStage<Response<Status>> approve(Requester who, Name name) {
    return steps.take(who, reader -> drafts.approve(reader, who, name));
  }

  public CompletionStage<Response<Status>> reject(Requester who, Name name, String message) {
    return steps.take(who, reader -> drafts.reject(reader, who, name, message));
  }

  public CompletionStage<Response<Status>> delete(Requester who, Name name) {
    return steps.take(who, reader -> drafts.delete(reader, who, name, false));
  }

  CompletionStage<Response<Status>> deleteWithApplication(Requester who, Name name) {
    return steps.take(who, reader -> drafts.delete(reader, who, name, true));
  }

  /** Makes a temporary change permanent, or asks for the approval of that. */
  public CompletionStage<Response<Status>> cancelDeadline(Requester who, Name name) {
    return steps.take(
        who, reader -> new DeadlineSteps(steps.withReserve(), reader).cancel(who, name));
  }

  public CompletionStage<Response<Status>> start(
      Requester who, Name name, List<Stage> stages, long reportTimeoutMillis) {
    return start(who, name, stages, reportTimeoutMillis, Run.Options.NONE);
  }

  public CompletionStage<Response<Status>> start(
      Requester who, Name name, List<Stage> stages, long reportTimeoutMillis, Run.Options options) {
    WritePriority priority = new WritePriority(steps);
    return control(
            who,
            steps.workerOf(who),
            reader ->
                controls.start(reader, who, name, stages, reportTimeoutMillis, options, priority))
        .whenComplete((started, failure) -> priority.release());
  }

  /**
   * Lets a starting instance join the rollouts that can select it. Returns its assignments, which
   * name the drafts whose changes it must start with.
   */
  public CompletionStage<Response<List<Assignment>>> join(Requester who, Joining instance) {
    return joins.join(who, instance);
  }

  public CompletionStage<Response<Status>> setPaused(Requester who, Name name, boolean paused) {
    return control(who, workers.calls, reader -> urgent.setPaused(reader, who, name, paused));
  }

  public CompletionStage<Response<Status>> promote(Requester who, Name name) {
    return control(who, steps.workerOf(who), reader -> controls.promote(reader, who, name));
  }

  private CompletionStage<Response<Status>> control(
      Requester who, Worker worker, Function<RolloutReader, StepRunner.Attempt<Rollout>> decision) {
    return steps
        .take(worker, decision)
        .thenApply(
            done -> done.map(rollout -> Status.of(steps.permissions(who.caller()).shown(rollout))));
  }

  /**
   * Aborts the rollout with this name or, if the name is empty, every rollout that affects the
   * application or profile in {@code target}. Returns the first aborted rollout, if there is one.
   */
  public CompletionStage<Response<Optional<Status>>> abort(
      Requester who, String name, String target, String reason) {
    if (name.isEmpty() == target.isEmpty()) {
      return CompletableFuture.failedStage(StepRunner.invalid("specify either a name or a target"));
    }
    AtomicBoolean more = new AtomicBoolean();
    return steps
        .<Rollout>take(
            workers.calls,
            reader -> {
              List<Stored> found =
                  name.isEmpty()
                      ? urgent.abortable(reader, who, RolloutKeys.parseTarget(target))
                      : List.of(
                          steps
                              .lookup(reader, steps.permissions(who.caller()))
                              .findToAbort(new Name(name, "")));
              more.set(found.size() > 1);
              return found.isEmpty()
                  ? steps.nothing(reader, null)
                  : urgent.abort(reader, who, found.get(0), reason);
            })
        .thenCompose(
            first ->
                more.get()
                    ? abort(who, name, target, reason).thenApply(rest -> first)
                    : CompletableFuture.completedStage(first))
        .thenApply(
            done ->
                new Response<>(
                    done.header(),
                    Optional.ofNullable(done.body())
                        .map(steps.permissions(who.caller())::withoutOthers)
                        .map(Status::of)));
  }

  /**
   * Begins restarting the instances that read a layer and need a restart. The result is empty if
   * none does.
   */
  public CompletionStage<Response<Optional<Status>>> restart(
      Requester who, String layer, long startTimeoutMillis, boolean allowDowntime) {
    Run.Options options = Controls.restartOptions(startTimeoutMillis, allowDowntime);
    OutdatedInstances states = extensions.get(OutdatedInstances.class);
    return steps
        .take(who, reader -> new Restarting(steps, reader).request(who, layer, options, states))
        .thenApply(
            done ->
                done.map(one -> one.map(steps.permissions(who.caller())::shown).map(Status::of)));
  }

  public CompletionStage<Response<Status>> revert(
      Requester who, String name, boolean force, RevertRestarts restart) {
    return steps
        .take(who, reader -> drafts.createInverse(reader, who, name, force, restart))
        .thenCompose(
            created -> {
              Rollout undo = created.body().rollout();
              return created.body().needsApproval() && !who.has(Exemption.EMERGENCY)
                  ? CompletableFuture.completedStage(created)
                  : start(who, new Name(undo.name(), undo.draft().id()), List.of(), 0);
            });
  }

  private <T> CompletionStage<Response<T>> query(Requester who, Function<Queries, T> query) {
    return steps.read(
        steps.workerOf(who),
        reader -> query.apply(new Queries(steps, reader, steps.permissions(who.caller()))));
  }

  public CompletionStage<Response<Status>> get(Requester who, Name name) {
    return query(who, queries -> awaited(queries).addTo(queries.get(name), queries.permissions()));
  }

  private AwaitedRestarts awaited(Queries queries) {
    return new AwaitedRestarts(steps, queries.reader(), extensions.get(OutdatedInstances.class));
  }

  private CompletionStage<Response<List<Status>>> list(
      Requester who, Function<Queries, List<Status>> query) {
    return query(
        who, queries -> awaited(queries).addTo(query.apply(queries), queries.permissions()));
  }

  /**
   * A proposed change to which shared layers an application uses, and whether the caller may
   * approve it.
   */
  public record ListRequest(
      ApplicationKeys application, LayerRecord.Proposal proposal, boolean mayApprove) {}

  /**
   * Returns the proposals to change which shared layers an application uses that still wait for
   * approval. Only applications that the caller may read are included.
   */
  public CompletionStage<Response<List<ListRequest>>> listRequests(Requester who) {
    return query(who, Queries::listRequests);
  }

  /**
   * Lists the rollouts that affect an application: its own, and those of shared layers and of
   * parent prefixes such as {@code config/}.
   */
  public CompletionStage<Response<List<Status>>> listReaching(
      Requester who, String target, boolean review) {
    return list(who, queries -> queries.listReaching(RolloutKeys.parseTarget(target), review));
  }

  /**
   * Lists a target's rollouts. With {@code review}, also finds which need approval, and which the
   * caller may approve.
   */
  public CompletionStage<Response<List<Status>>> list(
      Requester who, String target, boolean review) {
    return list(who, queries -> queries.list(target, review));
  }

  public CompletionStage<Response<Plan>> plan(
      Requester who, Name name, PlanService.Options options) {
    return query(
        who,
        queries ->
            queries
                .plan(name, queries.find(name), extensions.get(PlanService.class), options)
                .plan());
  }

  public CompletionStage<Response<Diff>> diff(Requester who, Name name, int part) {
    return query(who, queries -> queries.diff(name, part, extensions.get(SecretService.class)));
  }

  public CompletionStage<Response<Overlay>> overlay(Caller caller, String draftId, int part) {
    return steps.read(
        workers.overlays,
        reader -> new Queries(steps, reader, steps.permissions(caller)).overlay(draftId, part));
  }

  /**
   * Sets the approval rule of a prefix, or deletes it if {@code approverRole} is absent. An empty
   * role name requires no particular role.
   */
  public CompletionStage<Response<List<ApprovalRule>>> changeRule(
      Caller caller, String prefix, Optional<String> approverRole) {
    return steps
        .read(workers.calls, reader -> ruleChange(reader, prefix, approverRole))
        .thenCompose(
            change ->
                steps.approved(
                    Requester.of(caller),
                    new Command.Txn(List.of(), List.of(change.body()), List.of())))
        .thenCompose(written -> others.awaitCurrent())
        .thenCompose(current -> rules(caller));
  }

  private Operation ruleChange(RolloutReader reader, String prefix, Optional<String> role) {
    Key key = RolloutKeys.approval(RolloutKeys.parseTarget(prefix).target());
    if (role.isEmpty()) {
      if (reader.pair(key).isEmpty()) {
        throw StepRunner.invalid("there is no approval rule for " + Texts.shortened(prefix));
      }
      return new Command.DeleteRange(KeyRange.single(key), false);
    }
    AuthState auth = member.applier().auth();
    if (!auth.isEnabled()) {
      throw StepRunner.invalid("an approval needs two named users; enable authentication first");
    }
    role.filter(name -> !name.isEmpty()).ifPresent(auth::role);
    return Command.Put.of(key, Key.of(role.get()).bytes());
  }

  public CompletionStage<Response<List<ApprovalRule>>> rules(Caller caller) {
    return query(Requester.of(caller), Queries::rules);
  }
}
