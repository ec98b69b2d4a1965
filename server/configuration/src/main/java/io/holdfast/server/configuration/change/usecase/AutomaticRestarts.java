package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.Reach;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.change.machine.RestartQueue;
import io.holdfast.server.configuration.change.machine.Restarts;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.machine.Step;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Reads the inputs of {@link Restarts} from the store, and writes its decisions. It also keeps two
 * rollouts from restarting the same instance.
 */
record AutomaticRestarts(StepRunner steps, RolloutReader reader) {

  /**
   * Fails while a rollout is restarting instances. Its record holds the state of the restarts, so
   * it must stay until they end.
   */
  static void requireEnded(Rollout rollout) {
    if (rollout.isRestarting()) {
      throw StepRunner.wrongState(
          rollout,
          "it is still restarting instances, so wait for that with holdfast rollout status --wait");
    }
  }

  /**
   * Returns the wanted options, but turns automatic restarts off if none of the running instances
   * can be asked to exit.
   */
  Run.Options effective(Run.Options wanted, Rollout draft) {
    return wanted.exits() == Run.Exits.NONE
            || reader.instances(draft).stream().anyMatch(Restarts::canExit)
        ? wanted
        : wanted.with(Run.Exits.NONE);
  }

  /**
   * Checks that a rollout that restarts instances may start, and returns its initial progress. The
   * rollout starts as queued if another one is restarting the same instances. Conditions are added
   * to the transaction, so that the start fails if another rollout begins its restarts first.
   *
   * @param eligible the running instances that can take part in the rollout
   * @param behindItself whether the same draft was started before, and the restarts of that attempt
   *     are still going on; the rollout is then queued too
   */
  Run admit(
      Rollout started, List<Instance> eligible, boolean behindItself, Transaction transaction) {
    Run run = started.run();
    List<Rollout> rivals = rivals(started, eligible);
    transaction.unlessChanged(RolloutKeys.DEQUEUED);
    if (eligible.stream().anyMatch(Restarts::canExit)) {
      unlessAnotherStarts(started, transaction);
    }
    List<Instance> alone = Restarts.alone(eligible);
    boolean needsOne =
        alone.size() == eligible.size()
            || run.stages().stream().anyMatch(stage -> stage.selector().equals("100%"));
    if (run.options().exits() == Run.Exits.EXCEPT_LAST_READY && !alone.isEmpty() && needsOne) {
      throw alone();
    }
    return rivals.isEmpty() && !behindItself ? run : run.with(run.turn().queued());
  }

  static StoreException alone() {
    return new StoreException(
        EtcdError.ROLLOUT_STATE,
        "an instance is the only one of its application and profiles with holdfast.config.restart=exit, so its restart could cause downtime; start a second one, or add --allow-downtime");
  }

  private void unlessAnotherStarts(Rollout own, Transaction transaction) {
    transaction.unlessWrittenSince(
        KeyRange.prefix(RolloutKeys.ACTIVE + own.place().root()), reader.revision());
  }

  /**
   * Returns the other rollouts that concern the same instances, and so must not restart any while
   * this one does.
   */
  List<Rollout> rivals(Rollout own, List<Instance> eligible) {
    return others(own).stream()
        .filter(other -> own.run().isAutomatic() || other.isRestarting())
        .filter(
            other ->
                (other.target().equals(own.target()) && other.meets(own.draft().layers()))
                    || eligible.stream().anyMatch(reachedBy(other)))
        .toList();
  }

  private static String nameFor(Rollout own, Rollout other) {
    return other.target().equals(own.target()) ? other.title() : "a rollout of another layer";
  }

  private static RestartQueue.Entry entry(Rollout own, Rollout one) {
    return new RestartQueue.Entry(
        nameFor(own, one), one.run(), one.start().millis(), one.isActive() && one.run().paused());
  }

  private List<Rollout> others(Rollout own) {
    return steps.index().driven(reader).stream()
        .filter(one -> one.restart() && !one.name().equals(own.name()))
        .filter(one -> one.reach().mayShareInstancesWith(own.reach()))
        .flatMap(reader::rolloutOf)
        .toList();
  }

  private static Predicate<Instance> reachedBy(Rollout rollout) {
    Reach reach = rollout.reach();
    Predicate<String> mayRead = reach.readerFilter();
    return one -> mayRead.test(one.application()) && reach.includes(one.prefixes());
  }

  /**
   * Returns the purpose of a rollout's restarts in its current state. A rollout in progress
   * restarts instances to advance its stages. After a rollback, or after completing without stages,
   * it restarts them so that they load the stored values. Once those restarts are stopped, the
   * result is {@code NONE}.
   */
  static Restarts.Purpose purposeOf(Rollout rollout) {
    return switch (rollout.state()) {
      case ACTIVE -> Restarts.Purpose.STAGES;
      case ROLLED_BACK -> Restarts.Purpose.STORED_VALUES;
      case DRAFT, COMPLETED ->
          rollout.run().restartsAfterWrite() && !rollout.timeline().hasStoppedRestarts()
              ? Restarts.Purpose.STORED_VALUES
              : Restarts.Purpose.NONE;
    };
  }

  /**
   * Whether {@link Restarts} decides what the rollout does next, because it restarts instances or
   * is queued to.
   */
  static boolean decides(Rollout rollout) {
    return rollout.isRestarting() || (rollout.isActive() && rollout.run().isQueued());
  }

  /**
   * Returns the inputs for {@link Restarts}, or empty unless the leader restarts the rollout's
   * instances or it is queued.
   */
  Optional<Restarts.Inputs> inputs(Rollout rollout, List<Instance> eligible) {
    if (!decides(rollout)) {
      return Optional.empty();
    }
    boolean queued = rollout.run().isQueued();
    return Optional.of(
        new Restarts.Inputs(
            rollout.title(),
            purposeOf(rollout),
            reader.restartRequests(rollout),
            reader.outdatedBy(rollout, eligible),
            queued ? Set.of() : contested(rollout, eligible),
            queued ? ahead(rollout, eligible) : Optional.empty()));
  }

  private Set<String> contested(Rollout rollout, List<Instance> eligible) {
    List<Predicate<Instance>> others =
        others(rollout).stream()
            .filter(other -> !other.run().isQueued())
            .map(AutomaticRestarts::reachedBy)
            .toList();
    return eligible.stream()
        .filter(one -> others.stream().anyMatch(other -> other.test(one)))
        .map(Instance::id)
        .collect(Collectors.toSet());
  }

  private Optional<String> ahead(Rollout own, List<Instance> eligible) {
    return RestartQueue.ahead(
            entry(own, own), rivals(own, eligible).stream().map(one -> entry(own, one)).toList())
        .map(RestartQueue.Entry::name);
  }

  StepRunner.Attempt<Rollout> dequeue(Requester starter, Stored stored, Run run) {
    Rollout next = stored.rollout().at(run, stored.rollout().updatedMillis());
    Transaction transaction =
        new Transaction(reader).replace(RolloutKeys.DEQUEUED, Optional.of(new byte[0]));
    unlessAnotherStarts(next, transaction);
    return steps.write(starter, transaction.store(next, stored.modRevision()), next);
  }

  StepRunner.Attempt<Rollout> take(Requester starter, Stored stored, Step.Restart step) {
    Rollout rollout = stored.rollout();
    Rollout next = rollout.at(rollout.run().with(step.turn()), rollout.updatedMillis());
    return steps.write(
        starter,
        new Transaction(reader)
            .request(step.written(), step.deleted())
            .store(next, stored.modRevision()),
        next);
  }

  StepRunner.Attempt<Rollout> end(Requester starter, Stored stored, String failure) {
    Rollout rollout = stored.rollout();
    Run run = rollout.run();
    Rollout ended = rollout.at(run.with(run.turn().ended()), rollout.updatedMillis());
    Rollout next =
        failure.isEmpty()
            ? ended
            : ended.with(Event.of(Event.Kind.RESTARTS_FAILED, "", steps.nowMillis(), failure));
    return steps
        .withReserve()
        .write(
            starter,
            new Transaction(reader)
                .request(List.of(), reader.restartRequests(rollout))
                .store(next, stored.modRevision()),
            next);
  }
}
