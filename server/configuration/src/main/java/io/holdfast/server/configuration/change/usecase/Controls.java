package io.holdfast.server.rollout.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.server.apply.Command;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.usecase.InstanceReports;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rollout.Change;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutKeys;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.RolloutReader.Stored;
import io.holdfast.server.rollout.Signature;
import io.holdfast.server.rollout.Texts;
import io.holdfast.server.rollout.Transaction;
import io.holdfast.server.rollout.approval.DraftEffect.Verdict;
import io.holdfast.server.rollout.machine.Findings;
import io.holdfast.server.rollout.machine.Instance;
import io.holdfast.server.rollout.machine.Progression;
import io.holdfast.server.rollout.machine.Run;
import io.holdfast.server.rollout.machine.Stage;
import io.holdfast.server.rollout.machine.Step;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Name;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Starts, pauses, promotes and aborts rollouts. */
record Controls(StepRunner steps) {
  private static final long DEFAULT_REPORT_TIMEOUT_MILLIS = 30_000;
  private static final long DEFAULT_START_TIMEOUT_MILLIS = 300_000;
  private static final long TIMEOUT_MILLIS_MIN = 1_000;
  private static final long TIMEOUT_MILLIS_MAX = 3_600_000;
  private static final int REASON_CHARS_MAX = 500;

  StepRunner.Attempt<Rollout> start(
      RolloutReader reader,
      Requester who,
      Name name,
      List<Stage> stages,
      long timeoutMillis,
      Run.Options options,
      WritePriority priority) {
    long reportMillis = timeout("report", timeoutMillis, DEFAULT_REPORT_TIMEOUT_MILLIS);
    Run.Options wanted = checked(options, stages);
    Permissions permissions = steps.permissions(who.caller());
    Stored stored = steps.lookup(reader, permissions).find(name, Rollout::canStart);
    Rollout draft = stored.rollout();
    if (!draft.canStart()) {
      throw StepRunner.wrongState(draft, "only a draft or a rolled-back rollout can be started");
    }
    List<Change> changes = reader.changes(draft.draft());
    permissions.checkChanges(changes);
    // Work out which applications the draft affects. A draft that was created by an earlier
    // Holdfast release does not store that.
    draft = reader.withUsers(WideDrafts.withReach(reader, who, draft, changes));
    requireNotRejected(draft);
    Run run = Run.of(steps.newId(), stages, reportMillis, optionsOf(reader, draft, stages, wanted));
    Transaction writing = new Transaction(reader).changeAll(changes);
    Command.Txn checked = writing.build();
    Approval approval = steps.approval(reader, changes);
    Verdict verdict = verdictOn(who, draft, approval, stages);
    new TemporaryChanges(steps, reader).requireRoom(draft, approval);
    boolean emergency = !verdict.same();
    if (emergency) {
      permissions = withoutApproval(who, draft, approval);
      draft = draft.with(draft.draft().withoutApproval());
    }
    boolean override =
        who.has(Exemption.SCHEMA_OVERRIDE)
            && permissions.mayOverrideSchemas(reader.resolve(draft.place()));
    Requester elevated = permissions.elevated(who, override);
    long now = steps.nowMillis();
    Signature signature = Signature.of(permissions.auth(), who.caller());
    Rollout.Start start = new Rollout.Start(permissions.user(), now, override, false, signature);
    Rollout started =
        draft.started(emergency ? start.skipping(Emergencies.skipOf(who)) : start, run);
    Transaction transaction = stages.isEmpty() ? writing : new Transaction(reader);
    approval.underRules(draft, transaction);
    transaction.onlyIf(approval.effects().unchanged(draft, verdict.layers()));
    String unreached = reportUnreached(reader, who, started);
    Restarting restarting = new Restarting(steps, reader);
    boolean detached = restarting.detach(stored.rollout(), transaction).isPresent();
    if (stages.isEmpty()) {
      started =
          restarting.afterWrite(
              started.ended(Rollout.State.COMPLETED, unreached, now), transaction);
      transaction.markCompleted(draft.draft());
      warnIfUnread(reader, who, draft);
      transaction.store(started, stored.modRevision());
    } else {
      boolean despiteAlerts = who.has(Exemption.FIRING_ALERTS);
      elevated =
          new FiringAlerts(steps, reader).admit(elevated, started, despiteAlerts, transaction);
      WideDrafts.admit(reader, started, transaction);
      Rollout delivering = withFirstInstances(reader, started, detached, transaction);
      transaction.activate(delivering).store(delivering, stored.modRevision());
    }
    // A staged rollout may not start in a full store, where its instances could not write reports.
    StepRunner writer = stages.isEmpty() ? steps.withReserve() : steps;
    StepRunner.Attempt<Rollout> write =
        writer.write(StepRunner.publishing(elevated, started), transaction, started);
    return steps.ifValid(
        who,
        checked,
        verdict.layers().isEmpty() ? write : priority.forNextAttempt(write, draft.target()));
  }

  /**
   * Returns the options, such as whether to restart instances, with which a draft is started.
   * Normally they are derived from {@code wanted}. The exception is a revert that was created with
   * restarts and is started without stages: it keeps the options that it was created with.
   */
  private Run.Options optionsOf(
      RolloutReader reader, Rollout draft, List<Stage> stages, Run.Options wanted) {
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
    if (!stages.isEmpty() && (approved || who.has(Exemption.EMERGENCY))) {
      layers.addAll(effects.requireNoneAltered(draft, approval.changes(), permissions));
    }
    return new Verdict(approved, layers);
  }

  /**
   * Warns about running instances that should read a changed shared layer but do not.
   *
   * <p>For a rollout without stages or restarts, it returns the warning, which is then stored in
   * the rollout's {@code reason} field. For any other, it sends the warning to the client and
   * returns an empty string. In a rollout with restarts, a non-empty {@code reason} would mean that
   * the restarts were stopped.
   */
  private static String reportUnreached(RolloutReader reader, Requester who, Rollout started) {
    Optional<String> unreached = reader.unreachedBy(started);
    if (started.run().stages().isEmpty() && !started.run().restartsAfterWrite()) {
      return unreached.orElse("");
    }
    unreached.ifPresent(text -> who.notes().accept("accepted, but " + text));
    return "";
  }

  /**
   * Warns the caller if no running instance reads the changed layers. A draft that is published
   * without stages would otherwise succeed with no sign of that.
   */
  private void warnIfUnread(RolloutReader reader, Requester who, Rollout draft) {
    boolean mayKnow = steps.permissions(who.caller()).mayWriteLayers(draft);
    if (mayKnow && !new InstanceReports(reader.view()).mayHaveAnyIn(draft.reach())) {
      List<String> layers = draft.isWide() ? draft.draft().reached() : draft.draft().layers();
      who.notes()
          .accept(
              "accepted, but no running instance reports that it reads "
                  + Texts.keys(layers.stream().map(Key::of).toList()));
    }
  }

  private static void requireNotRejected(Rollout draft) {
    if (draft.draft().isRejected()) {
      throw new StoreException(
          EtcdError.ROLLOUT_STATE,
          draft.title()
              + " was rejected by "
              + Texts.shortened(draft.draft().rejection().user())
              + ": "
              + Texts.shortened(draft.draft().rejection().message())
              + "; replace it, or have it approved");
    }
  }

  /**
   * Selects the first stage's instances in the transaction that starts the rollout, so that the
   * leader need not read all reports again. The caller's response still shows the rollout before
   * this selection.
   */
  private Rollout withFirstInstances(
      RolloutReader reader, Rollout started, boolean detached, Transaction transaction) {
    List<Instance> eligible = eligibleInstances(reader, started);
    Run admitted =
        started.run().options().restart()
            ? new AutomaticRestarts(steps, reader).admit(started, eligible, detached, transaction)
            : started.run();
    Run begun = admitted.begun(Instance.countStaying(eligible));
    if (Progression.next(begun, eligible, Map.of(), Progression.Elapsed.NONE)
        instanceof Step.Proceed first) {
      Rollout delivering = started.at(first.run(), started.updatedMillis());
      transaction.assign(delivering, first.assigned());
      return delivering;
    }
    return started.at(begun, started.updatedMillis());
  }

  private Permissions withoutApproval(Requester who, Rollout rollout, Approval approval) {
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
      throw StepRunner.invalid("the " + which + " timeout must be between one second and one hour");
    }
    return millis == 0 ? defaultMillis : millis;
  }

  private static Run.Options checked(Run.Options given, List<Stage> stages) {
    if (stages.isEmpty() && (given.restart() || given.requireTried())) {
      throw StepRunner.invalid(
          "without stages, no instance applies the change before it is published; add stages such"
              + " as 1,100%, or omit "
              + (given.restart() ? "--restart" : "--require-tried")
              + " to publish at once");
    }
    if (!given.restart() && given.startTimeoutMillis() != 0) {
      throw StepRunner.invalid("a start timeout applies only with --restart");
    }
    if (!given.restart() && given.exits() != Run.Exits.NONE) {
      throw StepRunner.invalid("automatic restarts and --allow-downtime apply only with --restart");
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
  private List<Instance> eligibleInstances(RolloutReader reader, Rollout rollout) {
    Reach reach = rollout.reach();
    steps.index().active(reader).stream()
        .filter(other -> !Collections.disjoint(other.reach().owners(), reach.owners()))
        .flatMap(other -> reader.find(other.name()).stream())
        .map(Stored::rollout)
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
                  + "; enable holdfast.config.report"
                  + (reach.users().isEmpty() ? "" : ", and set " + ApplicationKeys.USES_SETTING)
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

  private Stored active(RolloutReader reader, Permissions permissions, Name name) {
    Stored stored = steps.lookup(reader, permissions).find(name, Rollout::isActive);
    permissions.checkMayChange(reader, stored.rollout());
    if (stored.rollout().state() != Rollout.State.ACTIVE) {
      throw StepRunner.wrongState(stored.rollout(), "expected a rollout in progress");
    }
    return stored;
  }

  StepRunner.Attempt<Rollout> setPaused(
      RolloutReader reader, Requester who, Name name, boolean paused) {
    Permissions permissions = steps.permissions(who.caller());
    Stored stored = active(reader, permissions, name);
    Rollout rollout = stored.rollout();
    if (rollout.run().paused() == paused) {
      return steps.nothing(reader, rollout);
    }
    Rollout changed = rollout.at(rollout.run().withPaused(paused), steps.nowMillis());
    return steps.write(
        permissions.elevated(false),
        new Transaction(reader).store(changed, stored.modRevision()),
        changed);
  }

  StepRunner.Attempt<Rollout> promote(RolloutReader reader, Requester who, Name name) {
    Permissions permissions = steps.permissions(who.caller());
    Stored stored = active(reader, permissions, name);
    Rollout rollout = stored.rollout();
    List<Change> changes = reader.changes(rollout.draft());
    permissions.checkChanges(changes);
    Approval approval = steps.approval(reader, changes);
    if (approval.isMissingSinceStart(permissions.auth(), rollout)) {
      permissions = withoutApproval(who, rollout, approval);
      stored = new Stored(rollout.skipping(Emergencies.skipOf(who)), stored.modRevision());
    }
    boolean override =
        rollout.start().overridesSchema()
            || (who.has(Exemption.SCHEMA_OVERRIDE)
                && permissions.mayOverrideSchemas(reader.resolve(rollout.place())));
    return steps.complete(
        reader,
        permissions.elevated(who, override),
        stored,
        changes,
        approval,
        "promoted" + permissions.by() + " in stage " + (rollout.run().stage() + 1),
        Participants.of(reader, rollout).findings(rollout, Findings.STORED_MAX));
  }

  /**
   * Returns the rollouts in progress that affect an application or one of its profiles, and that
   * the caller may abort.
   */
  List<Stored> abortable(RolloutReader reader, Requester who, ApplicationKeys layer) {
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

  StepRunner.Attempt<Rollout> abort(
      RolloutReader reader, Requester who, Stored stored, String reason) {
    Permissions permissions = steps.permissions(who.caller());
    Rollout rollout = stored.rollout();
    if (!permissions.mayReport(rollout)) {
      permissions.checkMayChange(reader, rollout);
    }
    String detail = reason.isBlank() ? "" : ": " + Texts.shortened(reason, REASON_CHARS_MAX);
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
    return steps.rollBack(
        reader,
        permissions.elevated(false),
        stored,
        new Step.RollBack("aborted" + permissions.by() + detail));
  }
}
