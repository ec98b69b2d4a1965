package io.holdfast.server.configuration.change.usecase;

import io.holdfast.api.holdfastpb.ChangeSet;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Deadline;
import io.holdfast.server.configuration.change.Draft;
import io.holdfast.server.configuration.change.Joining;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.machine.Stage;
import io.holdfast.server.configuration.check.EffectModel;
import io.holdfast.server.configuration.check.PendingRestores;
import io.holdfast.server.configuration.check.PlanService;
import io.holdfast.server.configuration.check.instance.OutdatedInstances;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.configuration.extension.Notice;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.configuration.model.ApplicationRecords;
import io.holdfast.server.configuration.model.Plan;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.usecase.OtherMembers;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.SecretService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The entry point for requests about drafts, rollouts and approval rules. It passes each to the
 * class that handles it.
 */
public final class RolloutUseCases {
  private static final int PREFIXES_MAX = 200;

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
        throw Change.invalid("specify either restart or noRestart");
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

  /** What drafts and rollouts ask about the applications that they change. */
  public record Checks(
      ApplicationDirectory.Source directories,
      EffectModel effects,
      PlanService plans,
      SecretService secrets,
      OutdatedInstances outdated) {}

  private final StepRunner steps;
  private final EffectGuard guard;
  private final Uploads uploads;
  private final ControlWorkers workers;
  private final Joins joins;
  private final RolloutDriver driver;
  private final WaitingDrafts waiting;
  private final RejectionRecorder rejections;
  private final DeadlineTimer deadlines;
  private final OtherMembers others;
  private final EarlierRequests earlier;

  /** Reads whether the store has any rollouts, and tracks their changes from now on. */
  public RolloutUseCases(FeatureContext context, ApprovalCheck gate, Checks checks) {
    Replica replica = context.replica();
    Set<Exemption> large = Set.of(Exemption.LARGE);
    MemberContext member = replica.context();
    RecordIndex index = gate.records();
    replica.heap().include(index::heapBytes);
    member.applier().addListener(index);
    this.steps =
        new StepRunner(
            member, replica.clientWork(), replica.commands(), large, index, gate, checks);
    this.guard = new EffectGuard(steps, replica.lessor());
    this.workers =
        new ControlWorkers(
            replica.reads(), replica.heap().budget(), name -> context.thread("-rollout-" + name));
    this.uploads = new Uploads(steps);
    this.joins = new Joins(steps, workers.overlays, replica.lessor());
    this.others = context.useCases().others();
    ChangeNotifier signals = new ChangeNotifier();
    member.applier().addListener(signals);
    this.driver = new RolloutDriver(steps.urgent(), workers, signals, replica.lessor());
    this.deadlines = new DeadlineTimer(steps.urgent().withReserve(), workers.largeDrafts);
    this.rejections = new RejectionRecorder(steps, workers.largeDrafts);
    member.applier().addListener(rejections);
    this.waiting = new WaitingDrafts(steps, workers.largeDrafts);
    this.earlier = new EarlierRequests(steps.withReserve(), workers.largeDrafts);
  }

  /**
   * Advances rollouts and undoes due temporary changes if this member is the leader, and resumes
   * delayed writes on any member. Called several times a second.
   */
  public void tick(long nowNanos) {
    driver.tick(nowNanos);
    rejections.tick(nowNanos);
    waiting.tick(nowNanos);
    deadlines.tick(nowNanos);
    earlier.tick(nowNanos);
    guard.tick();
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
    return new Previews(steps);
  }

  public Notice.Source notices() {
    return new RolloutNotices(steps);
  }

  public RolloutActivity.Source activity() {
    return (store, caller) -> new RolloutActivity(steps, store, caller);
  }

  public DraftService shared() {
    return new DraftService(steps, this);
  }

  public ApplicationDeletion.Part deletion() {
    return new RolloutDeletion(steps, this);
  }

  public ApplicationRecords records() {
    return new RolloutPurge(steps);
  }

  public RolloutMetrics metrics() {
    return driver.metrics(steps.gate().emergenciesTotal());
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
            reader -> drafts(reader).create(who, draft, uploads.changes(reader, user, set))));
  }

  /** Approves a draft. A request to keep a temporary change then takes effect at once. */
  public CompletionStage<Response<Status>> approve(Requester who, Name name) {
    return steps
        .<Status>take(
            who,
            reader ->
                new Reviews(steps.withReserve(), reader, steps.permissions(who.caller()))
                    .approve(name))
        .thenCompose(
            approved ->
                approved.body().rollout().is(Purpose.Kind.KEEP)
                    ? startIfAllowed(who, approved)
                    : CompletableFuture.completedStage(approved));
  }

  /** Starts a draft that was just created or approved, unless it has to wait for an approval. */
  CompletionStage<Response<Status>> startIfAllowed(Requester who, Response<Status> draft) {
    return draft.body().review().needsApproval() && !who.has(Exemption.EMERGENCY)
        ? CompletableFuture.completedStage(draft)
        : start(who, draft.body().name(), List.of(), 0);
  }

  public CompletionStage<Response<Status>> reject(Requester who, Name name, String message) {
    return steps.take(
        who,
        reader ->
            new Reviews(steps.withReserve(), reader, steps.permissions(who.caller()))
                .reject(name, message));
  }

  public CompletionStage<Response<Status>> delete(Requester who, Name name) {
    return steps.take(who, reader -> drafts(reader).delete(who, name, false));
  }

  CompletionStage<Response<Status>> deleteWithApplication(Requester who, Name name) {
    return steps.take(who, reader -> drafts(reader).delete(who, name, true));
  }

  /** Makes a temporary change permanent, or asks for the approval of that. */
  public CompletionStage<Response<Status>> cancelDeadline(Requester who, Name name) {
    return steps
        .<Status>take(who, reader -> new DeadlineSteps(steps.withReserve(), reader).keep(who, name))
        .thenCompose(request -> startIfAllowed(who, request))
        .thenCompose(
            request ->
                get(
                    who,
                    new Name(
                        request.body().rollout().draft().purpose().original().reference(), "")));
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
                new Controls(steps, reader)
                    .start(
                        who,
                        name,
                        new Controls.Wanted(stages, reportTimeoutMillis, options),
                        priority))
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
    return control(who, workers.calls, reader -> urgent(reader).setPaused(who, name, paused));
  }

  public CompletionStage<Response<Status>> promote(Requester who, Name name) {
    return control(
        who, steps.workerOf(who), reader -> new Controls(steps, reader).promote(who, name));
  }

  private CompletionStage<Response<Status>> control(
      Requester who, Worker worker, Function<RolloutReader, StepRunner.Attempt<Rollout>> decision) {
    return steps.take(worker, decision).thenApply(done -> done.map(one -> shown(who, one)));
  }

  private Drafts drafts(RolloutReader reader) {
    return new Drafts(steps.withReserve(), reader);
  }

  private Controls urgent(RolloutReader reader) {
    return new Controls(steps.urgent(), reader);
  }

  private Status shown(Requester who, Rollout rollout) {
    return Status.of(steps.permissions(who.caller()).shown(rollout));
  }

  /**
   * Aborts the rollout with this name or, if the name is empty, every rollout that affects the
   * application or profile in {@code target}. Returns the first aborted rollout, if there is one.
   */
  public CompletionStage<Response<Optional<Status>>> abort(
      Requester who, String name, String target, String reason) {
    if (name.isEmpty() == target.isEmpty()) {
      return CompletableFuture.failedStage(Change.invalid("specify either a name or a target"));
    }
    AtomicBoolean more = new AtomicBoolean();
    return steps
        .<Rollout>take(
            workers.calls,
            reader -> {
              List<Stored> found =
                  name.isEmpty()
                      ? urgent(reader).abortable(who, RolloutKeys.parseTarget(target))
                      : List.of(
                          steps
                              .lookup(reader, steps.permissions(who.caller()))
                              .findToAbort(new Name(name, "")));
              more.set(found.size() > 1);
              return found.isEmpty()
                  ? steps.nothing(reader, null)
                  : urgent(reader).abort(who, found.get(0), reason);
            })
        .thenCompose(
            first ->
                more.get()
                    ? abort(who, name, target, reason).thenApply(rest -> first)
                    : CompletableFuture.completedStage(first))
        .thenApply(
            done -> done.map(aborted -> Optional.ofNullable(aborted).map(one -> shown(who, one))));
  }

  /**
   * Begins restarting the instances that read a layer and need a restart. The result is empty if
   * none does.
   */
  public CompletionStage<Response<Optional<Status>>> restart(
      Requester who, String layer, long startTimeoutMillis, boolean allowDowntime) {
    Run.Options options = Controls.restartOptions(startTimeoutMillis, allowDowntime);
    return steps
        .take(who, reader -> new Restarting(steps, reader).request(who, layer, options))
        .thenApply(done -> done.map(begun -> begun.map(one -> shown(who, one))));
  }

  public CompletionStage<Response<Status>> revert(
      Requester who, String name, boolean force, RevertRestarts restart) {
    return steps
        .<Status>take(
            who,
            reader -> new Reverts(steps.withReserve(), reader).create(who, name, force, restart))
        .thenCompose(created -> startIfAllowed(who, created));
  }

  private <T> CompletionStage<Response<T>> query(Requester who, Function<Queries, T> query) {
    return steps.read(
        steps.workerOf(who),
        reader -> query.apply(new Queries(steps, reader, steps.permissions(who.caller()))));
  }

  public CompletionStage<Response<Status>> get(Requester who, Name name) {
    return query(who, queries -> queries.get(name));
  }

  /**
   * Lists the rollouts that affect an application: its own, and those of shared layers and of
   * parent prefixes such as {@code config/}.
   */
  public CompletionStage<Response<List<Status>>> listReaching(
      Requester who, String target, boolean review) {
    return query(who, queries -> queries.listReaching(RolloutKeys.parseTarget(target), review));
  }

  /**
   * Lists a target's rollouts. With {@code review}, also finds which need approval, and which the
   * caller may approve.
   */
  public CompletionStage<Response<List<Status>>> list(
      Requester who, String target, boolean review) {
    return query(who, queries -> queries.list(target, review));
  }

  public CompletionStage<Response<Plan>> plan(
      Requester who, Name name, PlanService.Options options) {
    return query(
        who,
        queries ->
            new DraftPlans(steps, queries.reader(), queries.permissions())
                .forReview(name, queries.find(name), options)
                .plan());
  }

  public CompletionStage<Response<Diff>> diff(Requester who, Name name, int part) {
    return query(who, queries -> queries.diff(name, part));
  }

  /** See {@link PendingRestores#lastingValues}. */
  public CompletionStage<Response<Map<Octets, Optional<StoredValue>>>> lastingValues(
      Requester who, List<String> prefixes) {
    if (prefixes.size() > PREFIXES_MAX) {
      throw Change.invalid("expected up to " + PREFIXES_MAX + " prefixes");
    }
    return query(
        who,
        queries -> {
          AuthState auth = queries.permissions().auth();
          Caller planner = auth.asPlanner(who.caller());
          Map<Octets, Optional<StoredValue>> all =
              new TemporaryChanges(steps, queries.reader())
                  .lastingValues(prefixes, new Permissions(auth, planner));
          return planner.equals(who.caller())
              ? all
              : new PlannerMasks(auth, who.caller(), steps.secrets(), queries.reader())
                  .withoutSecrets(all);
        });
  }

  public CompletionStage<Response<Overlay>> overlay(Caller caller, String draftId, int part) {
    return steps.read(
        workers.overlays,
        reader -> new Queries(steps, reader, steps.permissions(caller)).overlay(draftId, part));
  }

  /** Adds or replaces the approval rule of a prefix. */
  public CompletionStage<Response<List<ApprovalRule>>> setRule(Caller caller, ApprovalRule rule) {
    return storeRule(caller, rule).thenCompose(stored -> rules(caller));
  }

  /** Like {@link #setRule}, without listing the rules afterwards. */
  CompletionStage<?> storeRule(Caller caller, ApprovalRule rule) {
    return changeRules(
        caller,
        reader -> {
          RolloutKeys.parseTarget(rule.prefix());
          AuthState auth = steps.member().applier().auth();
          if (!auth.isEnabled()) {
            throw Change.invalid("an approval needs two named users; enable authentication first");
          }
          Optional.of(rule.approverRole()).filter(name -> !name.isEmpty()).ifPresent(auth::role);
          return rule.writes();
        });
  }

  public CompletionStage<Response<List<ApprovalRule>>> deleteRule(Caller caller, String prefix) {
    return removeRule(caller, prefix).thenCompose(removed -> rules(caller));
  }

  /** Like {@link #deleteRule}, without listing the rules afterwards. */
  CompletionStage<?> removeRule(Caller caller, String prefix) {
    return changeRules(
        caller,
        reader -> {
          Key key = RolloutKeys.approval(RolloutKeys.parseTarget(prefix).target());
          if (reader.pair(key).isEmpty()) {
            throw Change.invalid("there is no approval rule for " + Texts.shortened(prefix));
          }
          return Stream.of(key, RolloutKeys.approval(prefix + ApprovalRule.Policy.SUFFIX))
              .<Operation>map(one -> new Command.DeleteRange(KeyRange.single(one), false))
              .toList();
        });
  }

  private CompletionStage<?> changeRules(
      Caller caller, Function<RolloutReader, List<Operation>> writes) {
    return steps
        .read(workers.calls, writes)
        .thenCompose(
            change ->
                steps.approved(
                    Requester.of(caller), new Command.Txn(List.of(), change.body(), List.of())))
        .thenCompose(written -> others.awaitCurrent());
  }

  public CompletionStage<Response<List<ApprovalRule>>> rules(Caller caller) {
    return query(Requester.of(caller), Queries::rules);
  }
}
