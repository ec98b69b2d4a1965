package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Signature;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.approval.DraftEffect.Verdict;
import io.holdfast.server.configuration.change.machine.Findings;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.change.machine.Progression;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.machine.Stage;
import io.holdfast.server.configuration.change.machine.Step;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.configuration.model.InstanceReports;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Starts, pauses, promotes and aborts rollouts. */
record Controls(StepRunner steps, RolloutReader reader) {
  private static final long DEFAULT_REPORT_TIMEOUT_MILLIS = 30_000;
  private static final long DEFAULT_START_TIMEOUT_MILLIS = 300_000;
  private static final long TIMEOUT_MILLIS_MIN = 1_000;
  private static final long TIMEOUT_MILLIS_MAX = 3_600_000;
  private static final int REASON_CHARS_MAX = 500;

  /** How a user wants a draft to be published. A timeout of 0 stands for the default. */
  record Wanted(List<Stage> stages, long reportTimeoutMillis, Run.Options options) {
    static final Wanted AT_ONCE = new Wanted(List.of(), 0, Run.Options.NONE);
  }

  StepRunner.Attempt<Rollout> start(
      Requester who, Name name, Wanted wanted, WritePriority priority) {
    long reportMillis =
        timeout("report", wanted.reportTimeoutMillis(), DEFAULT_REPORT_TIMEOUT_MILLIS);

    Permissions permissions = steps.permissions(who.caller());
    Stored stored = steps.lookup(reader, permissions).find(name, Rollout::canStart);
    List<Change> changes = changesToStart(permissions, stored.rollout());
    // A draft of an earlier release does not store which applications it affects.
    Rollout draft = reader.withUsers(WideDrafts.withReach(reader, who, stored.rollout(), changes));
    Approval approval = steps.approval(reader, changes);
    List<Stage> required =
        who.has(Exemption.DELETION)
            ? List.of()
            : RuleStages.of(draft, approval).required(reader, draft);
    boolean imposed = !required.isEmpty() && !who.has(Exemption.EMERGENCY);
    List<Stage> stages = imposed ? Stage.including(required, wanted.stages()) : wanted.stages();
    Run.Options options =
        checked(wanted.options(), stages).withLenience(imposed && wanted.stages().isEmpty());
    Verdict verdict = verdictOn(who, draft, approval, stages);
    new TemporaryChanges(steps, reader).requireRoom(draft, approval);
    Optional<Event.Kind> skipped = Optional.empty();
    if (!verdict.same()) {
      permissions = withoutApproval(who, draft, approval);
      skipped = Optional.of(Event.Kind.APPROVAL_SKIPPED);
    } else if (!required.isEmpty() && !imposed) {
      permissions = withoutStages(who, draft, approval);
      skipped = Optional.of(Event.Kind.STAGES_SKIPPED);
    }
    boolean override =
        who.has(Exemption.SCHEMA_OVERRIDE)
            && permissions.mayOverrideSchemas(reader.resolve(draft.place()));
    Requester elevated = permissions.elevated(who, override);
    long now = steps.nowMillis();
    Rollout started =
        draft.started(
            new Rollout.Start(
                permissions.user(), now, override, Signature.of(permissions.auth(), who.caller())),
            Run.of(steps.newId(), stages, reportMillis, optionsOf(draft, stages, options)));
    started =
        skipped.map(kind -> Emergencies.event(kind, who, now)).map(started::with).orElse(started);
    StepRunner.Attempt<Rollout> write =
        publish(
            elevated,
            who,
            new Stored(started, stored.modRevision()),
            stored.rollout(),
            approval,
            verdict);
    return steps.ifValid(
        who,
        reader,
        Publication.ofValues(draft, changes),
        verdict.layers().isEmpty() ? write : priority.forNextAttempt(write, draft.target()));
  }

  /** Returns the write that publishes a started draft at once, or begins its first stage. */
  private StepRunner.Attempt<Rollout> publish(
      Requester elevated,
      Requester who,
      Stored next,
      Rollout before,
      Approval approval,
      Verdict verdict) {
    Rollout started = next.rollout();
    boolean atOnce = started.run().stages().isEmpty();
    Transaction writing =
        new Publication(steps, reader).writes(elevated, started, approval.changes());
    Transaction transaction = atOnce ? writing : new Transaction(reader);
    approval
        .underRules(started, transaction)
        .onlyIf(approval.effects().unchanged(started, verdict.layers()));
    Restarting restarting = new Restarting(steps, reader);
    boolean detached = restarting.detach(before, transaction).isPresent();
    if (atOnce) {
      Rollout completed =
          restarting.afterWrite(started.completed("", started.updatedMillis()), transaction);
      warnIfUnread(who, started);
      transaction.markCompleted(started.draft()).store(completed, next.modRevision());
      return steps
          .withReserve()
          .write(StepRunner.publishing(elevated, completed), transaction, completed);
    }
    Requester admitted =
        new FiringAlerts(steps, reader)
            .admit(elevated, started, who.has(Exemption.FIRING_ALERTS), transaction);
    WideDrafts.admit(reader, started, transaction);
    Rollout delivering = withFirstInstances(started, detached, transaction);
    transaction.activate(delivering).store(delivering, next.modRevision());
    // A staged rollout may not start in a full store, where its instances could not write reports.
    return steps.write(StepRunner.publishing(admitted, started), transaction, started);
  }

  private Permissions withoutStages(Requester who, Rollout rollout, Approval approval) {
    String cause =
        "an approval rule requires the stages of "
            + rollout.title()
            + "; wait for them, or use --emergency";
    return steps.permissions(
        steps
            .gate()
            .despite(who, approval, new StoreException(EtcdError.APPROVAL_REQUIRED, cause)));
  }

  /**
   * Returns a draft's changes, or throws if this user cannot start it, whatever its approval is.
   */
  private List<Change> changesToStart(Permissions permissions, Rollout draft) {
    if (!draft.canStart()) {
      throw StepRunner.wrongState(draft, "only a draft or a rolled-back rollout can be started");
    }
    List<Change> changes = reader.changes(draft.draft());
    // Keeping a temporary change writes no key, so its approver needs no further permission.
    if (!draft.is(Purpose.Kind.KEEP)
        || draft.timeline().approvals().stream().noneMatch(one -> permissions.is(one.actor()))) {
      permissions.checkChanges(changes);
    }
    draft
        .timeline()
        .rejection()
        .ifPresent(
            one -> {
              throw new StoreException(
                  EtcdError.ROLLOUT_STATE,
                  draft.title()
                      + " was rejected by "
                      + Texts.shortened(one.user())
                      + ": "
                      + Texts.shortened(one.detail())
                      + "; replace it, or have it approved");
            });
    StepRunner.requireRoomForEvent(draft);
    new Publication(steps, reader).requirePossible(draft, changes);
    return changes;
  }

  /**
   * Returns the options, such as whether to restart instances, with which a draft is started.
   * Normally they are derived from {@code wanted}. The exception is a revert that was created with
   * restarts and is started without stages: it keeps the options that it was created with.
   */
  private Run.Options optionsOf(Rollout draft, List<Stage> stages, Run.Options wanted) {
    return stages.isEmpty() && draft.run().restartsAfterWrite()
        ? draft.run().options()
        : new AutomaticRestarts(steps, reader).effective(wanted, draft);
  }

  /**
   * Decides whether a draft may start as far as approval is concerned. In the result, {@code
   * same()} is true if the draft needs no approval or has a valid one, and {@code layers()} holds
   * the key ranges that were read to decide that.
   *
   * <p>Throws ROLLOUT_STATE if running the draft together with a rollout in progress would make
   * either of them change other property values than its approver saw.
   */
  private Verdict verdictOn(Requester who, Rollout draft, Approval approval, List<Stage> stages) {
    Permissions permissions = steps.permissions(who.caller());
    ApprovedEffects effects = approval.effects();
    Set<KeyRange> layers = new HashSet<>();
    boolean approved = !approval.lacksApprover(permissions.auth(), draft);
    if (approved) {
      Verdict own = effects.besideOthers(draft, approval);
      approved = own.same();
      if (approved) {
        layers.addAll(own.layers());
      } else if (!who.has(Exemption.EMERGENCY) && !approval.isOutdated(draft)) {
        throw new StoreException(
            EtcdError.ROLLOUT_STATE, draft.title() + ": " + Approval.DISTURBED);
      }
    }
    if (!stages.isEmpty() && draft.is(Purpose.Kind.KEEP)) {
      throw Change.invalid("the instances have its values already; start it without stages");
    }
    if (!stages.isEmpty() && (approved || who.has(Exemption.EMERGENCY))) {
      layers.addAll(effects.requireNoneAltered(draft, approval.changes(), permissions));
    }
    return new Verdict(approved, layers);
  }

  /**
   * Warns the caller if no running instance reads the changed layers. A draft that is published
   * without stages would otherwise succeed with no sign of that.
   */
  private void warnIfUnread(Requester who, Rollout draft) {
    boolean mayKnow =
        steps.permissions(who.caller()).mayWriteLayers(draft) && draft.is(Purpose.Kind.KEYS);
    if (mayKnow && !new InstanceReports(reader.view()).mayHaveAnyIn(draft.reach())) {
      List<String> layers = draft.changedLayers();
      who.notes()
          .accept("accepted, but no running instance reports that it reads " + Texts.keys(layers));
    }
  }

  /**
   * Selects the first stage's instances in the transaction that starts the rollout, so that the
   * leader need not read all reports again. The caller's response still shows the rollout before
   * this selection.
   */
  private Rollout withFirstInstances(Rollout started, boolean detached, Transaction transaction) {
    List<Instance> eligible = eligibleInstances(started);
    Run admitted =
        started.run().options().restart()
            ? new AutomaticRestarts(steps, reader).admit(started, eligible, detached, transaction)
            : started.run();
    Run begun = admitted.begun(Instance.countStaying(eligible));
    Step step = Progression.next(begun, eligible, Map.of(), Progression.Elapsed.NONE);
    if (step instanceof Step.CountErrors count) {
      // The instances must answer before the caller begins to restart them.
      Rollout asking = started.at(count.run(), started.updatedMillis());
      transaction.requestErrors(asking, count.asked());
      return asking;
    }
    if (step instanceof Step.Proceed first) {
      Rollout delivering = started.at(first.run(), started.updatedMillis());
      transaction.assign(delivering, first.assigned());
      return delivering;
    }
    return started.at(begun, started.updatedMillis());
  }

  private Permissions withoutApproval(Requester who, Rollout rollout, Approval approval) {
    if (rollout.is(Purpose.Kind.KEEP) && who.has(Exemption.EMERGENCY)) {
      DeadlineSteps.requirePrivilege(steps.permissions(who.caller()));
    }
    Optional<String> invalid = approval.whyInvalid(steps.permissions(who.caller()).auth(), rollout);
    String detail =
        invalid.map(reason -> reason + "; ").orElse("")
            + rollout.title()
            + " "
            + approval.requirement();
    return steps.permissions(
        steps
            .gate()
            .despite(who, approval, new StoreException(EtcdError.APPROVAL_REQUIRED, detail)));
  }

  private static long timeout(String which, long millis, long defaultMillis) {
    if (millis != 0 && (millis < TIMEOUT_MILLIS_MIN || millis > TIMEOUT_MILLIS_MAX)) {
      throw Change.invalid("the " + which + " timeout must be between one second and one hour");
    }
    return millis == 0 ? defaultMillis : millis;
  }

  private static Run.Options checked(Run.Options given, List<Stage> stages) {
    if (stages.isEmpty() && (given.restart() || given.requireTried())) {
      throw Change.invalid(
          "without stages, no instance applies the change before it is published; add stages such"
              + " as 1,100%, or omit "
              + (given.restart() ? "--restart" : "--require-tried")
              + " to publish at once");
    }
    if (!given.restart() && given.startTimeoutMillis() != 0) {
      throw Change.invalid("a start timeout applies only with --restart");
    }
    if (!given.restart() && given.exits() != Run.Exits.NONE) {
      throw Change.invalid("automatic restarts and --allow-downtime apply only with --restart");
    }
    long defaultMillis = given.restart() ? DEFAULT_START_TIMEOUT_MILLIS : 0;
    return new Run.Options(
        given.restart(),
        given.requireTried(),
        timeout("start", given.startTimeoutMillis(), defaultMillis),
        given.exits());
  }

  /** Returns the options for a rollout that only restarts instances and changes no key. */
  static Run.Options restartOptions(long startTimeoutMillis, boolean allowDowntime) {
    return new Run.Options(
        true,
        false,
        timeout("start", startTimeoutMillis, DEFAULT_START_TIMEOUT_MILLIS),
        allowDowntime ? Run.Exits.ANY : Run.Exits.EXCEPT_LAST_READY);
  }

  /**
   * Returns the instances that the rollout can select. Throws ROLLOUT_STATE if another staged
   * rollout affects the same profiles, or if a stage has no instance. A rollout with restarts may
   * begin without instances, and wait for them to start.
   */
  private List<Instance> eligibleInstances(Rollout rollout) {
    Reach reach = rollout.reach();
    steps.index().active(reader).stream()
        .filter(other -> !Collections.disjoint(other.reach().owners(), reach.owners()))
        .flatMap(reader::rolloutOf)
        .filter(other -> other.isActive() && other.meets(reach.layers()))
        .findFirst()
        .ifPresent(
            other -> {
              throw StepRunner.wrongState(
                  other, "an application has one staged rollout at a time in each environment");
            });
    List<Instance> reporting =
        reader.instances(rollout).stream().filter(one -> !one.stopping()).toList();
    List<Instance> eligible = reporting.stream().filter(Instance::isEligible).toList();
    if (rollout.run().options().restart() && (reporting.isEmpty() || !eligible.isEmpty())) {
      return eligible;
    }
    if (eligible.isEmpty()) {
      String readers = reach.users().isEmpty() ? Texts.shortened(reach.readers().get(0)) : "";
      String remedy =
          reporting.isEmpty()
              ? "none that reads the changed layers reports under "
                  + RolloutKeys.INSTANCES
                  + readers
                  + "; start one outside dev mode and without holdfast.config.report=false"
              : "those that report run an earlier ConfigSource, have opted out, or may not read "
                  + RolloutKeys.PREFIX
                  + "chosen/"
                  + readers
                  + "; fix that";
      throw new StoreException(
          EtcdError.ROLLOUT_STATE,
          "no instance can be selected: " + remedy + ", or publish without stages");
    }
    for (Stage stage : rollout.run().stages()) {
      if (stage.matching(eligible).isEmpty()) {
        throw new StoreException(
            EtcdError.ROLLOUT_STATE,
            "no instance can be selected: none has the labels "
                + Texts.shortened(stage.selector()));
      }
    }
    return eligible;
  }

  private Stored active(Permissions permissions, Name name) {
    Stored stored = steps.lookup(reader, permissions).find(name, Rollout::isActive);
    permissions.checkMayChange(reader, stored.rollout());
    if (stored.rollout().state() != Rollout.State.ACTIVE) {
      throw StepRunner.wrongState(stored.rollout(), "expected a rollout in progress");
    }
    return stored;
  }

  StepRunner.Attempt<Rollout> setPaused(Requester who, Name name, boolean paused) {
    Permissions permissions = steps.permissions(who.caller());
    Stored stored = active(permissions, name);
    Rollout rollout = stored.rollout();
    if (rollout.run().paused() == paused) {
      return steps.nothing(reader, rollout);
    }
    if (paused) {
      StepRunner.requireRoomForEvent(rollout);
    }
    long now = steps.nowMillis();
    Rollout changed =
        rollout
            .at(rollout.runAt(now).withPaused(paused), now)
            .with(
                Event.of(
                    paused ? Event.Kind.PAUSED : Event.Kind.RESUMED, permissions.user(), now, ""));
    return steps.write(
        permissions.elevated(false),
        new Transaction(reader).store(changed, stored.modRevision()),
        changed);
  }

  StepRunner.Attempt<Rollout> promote(Requester who, Name name) {
    Permissions permissions = steps.permissions(who.caller());
    Stored stored = active(permissions, name);
    Rollout rollout = stored.rollout();
    List<Change> changes = reader.changes(rollout.draft());
    permissions.checkChanges(changes);
    Approval approval = steps.approval(reader, changes);
    if (approval.isMissingSinceStart(permissions.auth(), rollout)) {
      permissions = withoutApproval(who, rollout, approval);
      rollout =
          rollout.with(Emergencies.event(Event.Kind.APPROVAL_SKIPPED, who, steps.nowMillis()));
    } else if (RuleStages.of(rollout, approval).areAheadOf(rollout)) {
      permissions = withoutStages(who, rollout, approval);
      rollout = rollout.with(Emergencies.event(Event.Kind.STAGES_SKIPPED, who, steps.nowMillis()));
    }
    rollout =
        rollout.with(Event.of(Event.Kind.PROMOTED, permissions.user(), steps.nowMillis(), ""));
    boolean override =
        rollout.start().overridesSchema()
            || (who.has(Exemption.SCHEMA_OVERRIDE)
                && permissions.mayOverrideSchemas(reader.resolve(rollout.place())));
    return steps.complete(
        reader,
        permissions.elevated(who, override),
        new Stored(rollout, stored.modRevision()),
        changes,
        approval,
        "promoted" + permissions.by() + " in stage " + (rollout.run().stage() + 1),
        Participants.of(reader, rollout).findings(rollout, Findings.STORED_MAX));
  }

  /**
   * Returns the rollouts in progress that affect an application or one of its profiles, and that
   * the caller may abort.
   */
  List<Stored> abortable(Requester who, ApplicationKeys layer) {
    Permissions permissions = steps.permissions(who.caller());
    List<Stored> reaching =
        steps
            .activeChanging(reader, layer.withoutProfile())
            .filter(one -> one.rollout().meets(List.of(layer.target())))
            .toList();
    List<Stored> own =
        reaching.stream()
            .filter(
                one ->
                    permissions.mayReport(one.rollout())
                        || permissions.mayChange(reader, one.rollout()))
            .toList();
    if (own.isEmpty() && !reaching.isEmpty()) {
      throw permissions.denied();
    }
    return own;
  }

  StepRunner.Attempt<Rollout> abort(Requester who, Stored stored, String reason) {
    Permissions permissions = steps.permissions(who.caller());
    Rollout rollout = stored.rollout();
    if (!permissions.mayReport(rollout)) {
      permissions.checkMayChange(reader, rollout);
    }
    String detail = reason.isBlank() ? "" : Texts.shortened(reason, REASON_CHARS_MAX);
    if (rollout.run().restartsAfterWrite() && rollout.isRestarting()) {
      return new Restarting(steps, reader).stop(permissions, stored, detail);
    }
    if (rollout.state() != Rollout.State.ACTIVE) {
      throw StepRunner.wrongState(
          rollout,
          rollout.state() == Rollout.State.COMPLETED && !rollout.isRestartOnly()
              ? "revert it instead"
              : "there is nothing to abort");
    }
    // Unlike an automatic rollback, an abort does not record what the instances have reported about
    // the change. Reading their status reports would delay the abort.
    Event event = Event.of(Event.Kind.ABORTED, permissions.user(), steps.nowMillis(), detail);
    return steps.rollBack(
        reader, permissions.elevated(false), stored, new Step.RollBack(event.describe()), event);
  }
}
