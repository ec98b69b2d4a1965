package io.holdfast.server.rollout.usecase;

import io.holdfast.formats.layers.Reach;
import io.holdfast.server.apply.Feature;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutKeys;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.RolloutReader.Stored;
import io.holdfast.server.rollout.Transaction;
import io.holdfast.server.rollout.machine.Instance;
import io.holdfast.server.rollout.machine.Restarts;
import io.holdfast.server.rollout.machine.Run;
import io.holdfast.server.rollout.machine.Step;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Connects {@link Restarts} to the store, and keeps two rollouts from restarting one instance. */
record AutomaticRestarts(StepRunner steps, RolloutReader reader) {

  /** The record holds the state of the restarts, so it must stay until they have ended. */
  static void requireEnded(Rollout rollout) {
    if (rollout.isRestarting()) {
      throw StepRunner.wrongState(
          rollout,
          "it is still restarting instances, so wait for that with holdfast rollout status --wait");
    }
  }

  /** A rollout without an instance that can exit stays in the format of earlier releases. */
  Run.Options effective(Run.Options wanted, Rollout draft) {
    return wanted.exits() == Run.Exits.NONE
            || reader.instances(draft).stream().anyMatch(Restarts::canExit)
        ? wanted
        : wanted.with(Run.Exits.NONE);
  }

  /** Fails unless a rollout with restarts can start. The transaction then excludes a second one. */
  void admit(Rollout started, List<Instance> eligible, Transaction transaction) {
    Run run = started.run();
    if (run.isAutomatic()) {
      steps.commands().levels().require(Feature.RESTARTS);
    }
    for (Rollout other : others(started)) {
      boolean overlaps =
          (other.target().equals(started.target()) && other.meets(started.draft().layers()))
              || eligible.stream().anyMatch(reachedBy(other));
      if (overlaps && (run.isAutomatic() || other.isRestarting())) {
        throw new StoreException(
            EtcdError.ROLLOUT_STATE,
            (other.target().equals(started.target()) ? other.title() : "a rollout of another layer")
                + " is restarting the same instances; wait until it has finished");
      }
    }
    if (eligible.stream().anyMatch(Restarts::canExit)) {
      transaction.unlessWrittenSince(
          KeyRange.prefix(RolloutKeys.ACTIVE + started.place().root()), reader.revision());
    }
    List<Instance> alone = Restarts.alone(eligible);
    boolean needsOne =
        alone.size() == eligible.size()
            || run.stages().stream().anyMatch(stage -> stage.selector().equals("100%"));
    if (run.options().exits() == Run.Exits.EXCEPT_LAST_READY && !alone.isEmpty() && needsOne) {
      throw new StoreException(
          EtcdError.ROLLOUT_STATE,
          "an instance is the only one of its application and profiles with holdfast.config.restart=exit, so its restart could cause downtime; start a second one, or add --allow-downtime");
    }
  }

  private List<Rollout> others(Rollout own) {
    return steps.index().driven(reader).stream()
        .filter(one -> one.restart() && !one.name().equals(own.name()))
        .filter(one -> one.reach().mayShareInstancesWith(own.reach()))
        .flatMap(one -> reader.find(one.name()).stream())
        .map(Stored::rollout)
        .toList();
  }

  private static Predicate<Instance> reachedBy(Rollout rollout) {
    Reach reach = rollout.reach();
    Predicate<String> mayRead = reach.readerFilter();
    return one -> mayRead.test(one.application()) && reach.includes(one.prefixes());
  }

  /** Returns nothing unless the leader restarts the rollout's instances. */
  Optional<Restarts.Inputs> inputs(Rollout rollout, List<Instance> eligible) {
    if (!rollout.isRestarting()) {
      return Optional.empty();
    }
    Restarts.Purpose purpose =
        switch (rollout.state()) {
          case ACTIVE -> Restarts.Purpose.STAGES;
          case ROLLED_BACK -> Restarts.Purpose.ROLLBACK;
          case DRAFT, COMPLETED -> Restarts.Purpose.NONE;
        };
    List<Predicate<Instance>> others =
        others(rollout).stream().map(AutomaticRestarts::reachedBy).toList();
    Set<String> contested =
        eligible.stream()
            .filter(one -> others.stream().anyMatch(other -> other.test(one)))
            .map(Instance::id)
            .collect(Collectors.toSet());
    return Optional.of(
        new Restarts.Inputs(
            rollout.title(),
            purpose,
            reader.restartRequests(rollout),
            reader.startedWith(rollout.draft()),
            contested));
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
    String reason =
        rollout.reason()
            + (failure.isEmpty() ? "" : "; no further instance is restarted: " + failure);
    Rollout next =
        rollout
            .at(run.with(run.turn().ended()), rollout.updatedMillis())
            .ended(rollout.state(), reason, rollout.updatedMillis());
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
