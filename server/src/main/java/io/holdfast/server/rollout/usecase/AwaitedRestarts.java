package io.holdfast.server.rollout.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.member.usecase.OutdatedInstances;
import io.holdfast.server.member.usecase.OutdatedInstances.Outdated;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutKeys;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.Summary;
import io.holdfast.server.rollout.machine.Instance;
import io.holdfast.server.rollout.machine.Names;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the instances that wait for a restart: those that report it, and those that a rollout with
 * restarts has left with other values. An instance does not know of every property that it has read
 * only once.
 */
record AwaitedRestarts(StepRunner steps, RolloutReader reader, OutdatedInstances states) {
  private static final int NAMES_MAX = 100;

  /** Those that can take part in rollouts, and the names of the others. */
  record Found(List<Instance> eligible, List<String> others) {
    int count() {
      return eligible.size() + others.size();
    }
  }

  /** Includes those that have not reported the latest change yet, which may need a restart too. */
  Found toRestart(Rollout restart, List<Instance> reporting) {
    ApplicationKeys application = restart.place();
    Set<String> noted = new HashSet<>();
    (application.isShared()
            ? steps.index().under(reader, application.root())
            : application.owners().stream().flatMap(one -> steps.index().changing(reader, one)))
        .filter(Summary::restart)
        .forEach(one -> noted.addAll(reader.outdatedBy(one.draftId(), one.state())));
    return found(reporting, noted, states.in(reader.view(), restart.reach()));
  }

  private static Found found(List<Instance> reporting, Set<String> noted, List<Outdated> reported) {
    Set<String> ids = new HashSet<>(noted);
    reported.forEach(one -> ids.add(one.id()));
    return new Found(
        reporting.stream()
            .filter(one -> one.isEligible() && !one.stopping() && ids.contains(one.id()))
            .toList(),
        reported.stream().filter(one -> one.id().isEmpty()).map(Outdated::name).toList());
  }

  /** Adds them to the status of a completed rollout. */
  Status addTo(Status status, Permissions permissions) {
    Rollout rollout = status.rollout();
    if (rollout.state() != Rollout.State.COMPLETED) {
      return status;
    }
    List<Outdated> reported =
        states.in(reader.view(), rollout.reach()).stream().filter(one -> !one.behind()).toList();
    Set<String> noted = reader.outdatedBy(rollout);
    if (reported.isEmpty() && noted.isEmpty()) {
      return status;
    }
    Found found = found(reader.instances(rollout), noted, reported);
    List<String> names =
        Stream.concat(found.eligible().stream().map(Instance::name), found.others().stream())
            .toList();
    boolean named =
        permissions.mayWriteLayers(rollout)
            || rollout.reach().readers().stream()
                .map(folder -> KeyRange.prefix(RolloutKeys.INSTANCES + folder))
                .allMatch(reports -> permissions.may(reports, AccessKind.READ));
    return status.withOutdated(Names.of(names, named ? NAMES_MAX : 0));
  }

  /**
   * Adds them to a target's latest completed rollout in each environment.
   *
   * @param listed the newest first
   */
  List<Status> addTo(List<Status> listed, String target, Permissions permissions) {
    Set<String> scopes = new HashSet<>();
    List<Status> all = new ArrayList<>();
    for (Status one : listed) {
      Rollout rollout = one.rollout();
      boolean latest =
          rollout.state() == Rollout.State.COMPLETED
              && rollout.target().equals(target)
              && scopes.add(rollout.scope());
      all.add(latest ? WorkMeter.part(() -> addTo(one, permissions)) : one);
    }
    return all;
  }
}
