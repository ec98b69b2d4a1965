package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.configuration.change.ChangeCodec;
import io.holdfast.server.configuration.change.Draft;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Identity;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Signature;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.change.machine.Restarts;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.check.instance.OutdatedInstances.Outdated;
import io.holdfast.server.configuration.model.DeclaredProfiles;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Requester;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Begins the restarts that give instances the stored values, after a revert or on a user's request.
 * Only the instances that were already running at that point are restarted, so the restarts always
 * end.
 */
record Restarting(StepRunner steps, RolloutReader reader) {
  private static final int NAME_DIGITS = 8;

  /**
   * Returns the options for reverting a rollout. The revert restarts the instances if the rollout
   * did.
   */
  Run.Options optionsForRevert(Rollout done) {
    return done.run().options().restart() ? restartingAfter(done) : Run.Options.NONE;
  }

  /**
   * Returns the options for a revert that restarts the instances even if the reverted rollout did
   * not.
   */
  Run.Options restartingAfter(Rollout done) {
    Run.Options options = done.run().options();
    if (!options.restart()) {
      return Controls.restartOptions(0, false);
    }
    Run.Exits exits = done.run().isAutomatic() ? options.exits() : Run.Exits.EXCEPT_LAST_READY;
    return new Run.Options(true, false, options.startTimeoutMillis(), exits);
  }

  /**
   * For a rollout that has restarts but no stages, records the running instances as needing a
   * restart, and queues those restarts. Returns any other rollout unchanged.
   */
  Rollout afterWrite(Rollout completed, Transaction transaction) {
    return completed.run().restartsAfterWrite()
        ? queued(completed, Participants.of(reader, completed).unchosen(), transaction)
        : completed;
  }

  private static Rollout queued(Rollout completed, List<Instance> all, Transaction transaction) {
    transaction.awaitRestart(completed.draft(), all);
    Run run = completed.run();
    boolean any = run.isAutomatic() && all.stream().anyMatch(Restarting::mayExit);
    return completed.at(
        run.with(any ? run.turn().queued() : run.turn().ended()), completed.updatedMillis());
  }

  /**
   * Whether the leader may be able to restart an instance. A starting instance is included, because
   * it has not yet reported whether it exits on request.
   */
  private static boolean mayExit(Instance instance) {
    return Restarts.canExit(instance) || instance.starting();
  }

  /**
   * Begins restarting the instances that read a layer and need a restart. That needs no approval,
   * because they get only values that are already stored. The result is empty if no instance needs
   * one.
   */
  StepRunner.Attempt<Optional<Rollout>> request(Requester who, String layer, Run.Options options) {
    ApplicationKeys place = RolloutKeys.parseTarget(layer);
    Permissions permissions = steps.permissions(who.caller());
    permissions.auth().checkKeys(who.caller(), KeyRange.prefix(layer), AccessKind.READ);
    permissions.auth().checkKeys(who.caller(), KeyRange.prefix(layer), AccessKind.WRITE);
    new DeclaredProfiles(steps.member(), steps.checks().directories(), reader.view(), who.caller())
        .requireForRead(place.withoutProfile(), Reach.profileOf(layer).stream().toList());
    long now = steps.nowMillis();
    Signature signature = Signature.of(permissions.auth(), who.caller());
    Rollout restart =
        withoutChanges(
            place.withoutProfile(),
            List.of(layer),
            List.of(),
            Texts.shortened(who.annotation().message(), Drafts.MESSAGE_CHARS_MAX),
            new Rollout.Start(permissions.user(), now, false, signature),
            Run.of(steps.newId(), List.of(), 0, options));
    List<Instance> reporting = reader.instances(restart);
    List<Instance> waiting = toRestart(restart, reporting);
    if (reporting.isEmpty()) {
      who.notes()
          .accept(
              "nothing was restarted: no running instance reports that it reads "
                  + Texts.shortened(layer)
                  + "; check the names of the application and the profile");
    }
    if (waiting.isEmpty()) {
      return steps.nothing(reader, Optional.empty());
    }
    List<Instance> eligible = waiting.stream().filter(Instance::isEligible).toList();
    List<Instance> able = eligible.stream().filter(Restarting::mayExit).toList();
    requirePossible(able, reporting, options);
    Optional<Rollout> same = alreadyRestarting(restart, able).filter(permissions::maySee);
    if (same.isPresent()) {
      return steps.nothing(reader, same);
    }
    Transaction transaction = new Transaction(reader);
    Rollout stored = queued(restart, eligible, transaction);
    store(stored, transaction);
    new Drafts(steps, reader).expire(permissions, stored, Set.of(), transaction);
    return steps.write(permissions.elevated(who, false), transaction, Optional.of(stored));
  }

  /**
   * Returns the instances whose reports lack a stored value, and those that a rollout with restarts
   * has recorded, because an instance cannot detect every property that is read only at startup.
   */
  private List<Instance> toRestart(Rollout restart, List<Instance> reporting) {
    ApplicationKeys application = reader.resolve(restart.place());
    List<Summary> withRestarts =
        (application.isReadByOthers()
                ? steps.index().under(reader, application.root())
                : application.owners().stream().flatMap(one -> steps.index().changing(reader, one)))
            .filter(Summary::restart)
            .toList();
    Set<String> noted = new HashSet<>();
    Set<Outdated> outdated =
        new HashSet<>(steps.checks().outdated().in(reader.view(), restart.reach()));
    for (Summary one : withRestarts) {
      noted.addAll(reader.outdatedBy(one.draftId(), one.state()));
      if (one.revertWithRestarts()) {
        WorkMeter.part(() -> reader.find(one.name()))
            .ifPresent(
                revert ->
                    reader
                        .startedBefore(revert.rollout(), reporting)
                        .forEach(earlier -> outdated.add(Uptake.keyOf(earlier))));
      }
    }
    return reporting.stream()
        .filter(
            one ->
                !one.stopping()
                    && (noted.contains(one.id()) || outdated.contains(Uptake.keyOf(one))))
        .toList();
  }

  private static void requirePossible(
      List<Instance> able, List<Instance> reporting, Run.Options options) {
    if (able.isEmpty()) {
      throw new StoreException(
          EtcdError.ROLLOUT_STATE,
          "no instance that waits for a restart has holdfast.config.restart=exit; restart them yourself");
    }
    if (options.exits() != Run.Exits.ANY && Restarts.alone(reporting).containsAll(able)) {
      throw AutomaticRestarts.alone();
    }
  }

  /**
   * Finds a rollout that is already restarting these instances, so that a repeated request can
   * return it instead of creating another. If the first rollout stopped at a failed restart, a
   * second one would go on and take down one more instance.
   */
  private Optional<Rollout> alreadyRestarting(Rollout restart, List<Instance> able) {
    List<String> ids = able.stream().map(Instance::id).toList();
    return new AutomaticRestarts(steps, reader)
        .rivals(restart, able).stream()
            .filter(one -> one.isRestarting() && !one.run().turn().restored())
            .filter(one -> AutomaticRestarts.purposeOf(one) == Restarts.Purpose.STORED_VALUES)
            .filter(
                one ->
                    one.run().options().exits() == Run.Exits.ANY
                        || restart.run().options().exits() != Run.Exits.ANY)
            .filter(one -> reader.outdatedBy(one, able).containsAll(ids))
            .findFirst();
  }

  /**
   * Hands the unfinished instance restarts of an ended rollout over to a new rollout record that
   * changes no keys. The restarts then continue while the ended rollout is started again or
   * replaced by a new draft. Returns the new record, or empty if no restarts are unfinished.
   */
  Optional<Rollout> detach(Rollout ended, Transaction transaction) {
    if (!ended.isRestarting()) {
      return Optional.empty();
    }
    Rollout rest =
        withoutChanges(
            ended.place(),
            ended.draft().layers(),
            ended.draft().reached(),
            "The remaining restarts of " + ended.title(),
            new Rollout.Start(
                ended.start().user(), ended.start().millis(), false, ended.start().signature()),
            ended.run().withoutStages());
    if (AutomaticRestarts.purposeOf(ended) == Restarts.Purpose.STORED_VALUES) {
      List<Instance> reporting = reader.instances(ended);
      Set<String> outdated = reader.outdatedBy(ended, reporting);
      transaction.awaitRestart(
          rest.draft(), reporting.stream().filter(one -> outdated.contains(one.id())).toList());
    }
    store(rest, transaction);
    return Optional.of(rest);
  }

  /**
   * Keeps a completed rollout from restarting further instances. An instance that was already asked
   * to exit still does so, and the rollout waits for its replacement.
   *
   * @param detail why; may be empty
   */
  StepRunner.Attempt<Rollout> stop(Permissions permissions, Stored stored, String detail) {
    Rollout rollout = stored.rollout();
    if (rollout.timeline().hasStoppedRestarts()) {
      return steps.nothing(reader, rollout);
    }
    Rollout stopped =
        rollout
            .because(
                "its restarts were stopped"
                    + permissions.by()
                    + (detail.isEmpty() ? "" : ": " + detail))
            .with(
                Event.of(
                    Event.Kind.RESTARTS_STOPPED, permissions.user(), steps.nowMillis(), detail));
    return steps
        .withReserve()
        .write(
            permissions.elevated(false),
            new Transaction(reader).store(stopped, stored.modRevision()),
            stopped);
  }

  private Rollout withoutChanges(
      ApplicationKeys target,
      List<String> layers,
      List<String> reached,
      String message,
      Rollout.Start start,
      Run run) {
    String id = steps.newId();
    long now = steps.nowMillis();
    Draft draft =
        Draft.of(
                id,
                Purpose.RESTART,
                message,
                new Identity(start.user(), start.signature().subject()),
                now,
                List.of(),
                1,
                layers)
            .reaching(reached);
    return reader
        .withUsers(Rollout.of("restart-" + id.substring(0, NAME_DIGITS), target, draft))
        .started(start, run)
        .completed("", now);
  }

  private static void store(Rollout restart, Transaction transaction) {
    transaction
        .storeParts(restart.draft().id(), ChangeCodec.encodeInParts(List.of()))
        .markCompleted(restart.draft())
        .store(restart, 0);
  }
}
