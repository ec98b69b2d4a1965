package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.PermissionGate;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Joining;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutJson;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lets a starting instance join the rollouts with {@code --restart} whose current stage can take
 * another instance. Thread-safe.
 *
 * <p>The rollout's record holds the stage's limit and the number of selected instances, so no
 * status report has to be read. The write that selects the instance fails if the record has changed
 * meanwhile.
 */
final class Joins {
  /**
   * How often to try to add a starting instance to a rollout. An attempt fails if another cluster
   * member has concurrently added a different instance, which changes the rollout's record.
   */
  private static final int ATTEMPTS_MAX = 1_000;

  private final StepRunner steps;
  private final Worker worker;
  private final Lessor lessor;
  private final Turns turns = new Turns();

  Joins(StepRunner steps, Worker worker, Lessor lessor) {
    this.steps = steps;
    this.worker = worker;
    this.lessor = lessor;
  }

  /**
   * Adds a starting instance to the rollouts that can select it. Every instance calls this at
   * startup, and usually there is no such rollout, so it first checks that cheaply in the {@link
   * RecordIndex}.
   */
  CompletionStage<Response<List<Assignment>>> join(Requester who, Joining joining) {
    return steps
        .read(
            worker,
            reader -> {
              reportKey(steps.permissions(who.caller()), joining);
              return restarting(reader, joining).isEmpty();
            })
        .thenCompose(
            none ->
                none.body()
                    ? CompletableFuture.completedStage(new Response<>(none.header(), List.of()))
                    : inTurn(who, joining));
  }

  private CompletionStage<Response<List<Assignment>>> inTurn(Requester who, Joining joining) {
    return turns.take(
        joining.application(),
        () -> steps.take(worker, reader -> decide(reader, who, joining), ATTEMPTS_MAX));
  }

  private List<Summary> restarting(RolloutReader reader, Joining joining) {

    return steps.index().active(reader).stream()
        .filter(one -> one.restart() && one.reach().readerFilter().test(joining.application()))
        .toList();
  }

  /**
   * Returns the key under which the instance will store its status report. Throws unless the caller
   * may write that key and read the instance's rollout assignments.
   */
  private static Key reportKey(Permissions permissions, Joining joining) {
    String application = joining.application();
    String lease = Long.toHexString(joining.lease());
    Key plain = Key.of(ReportKey.prefixOf(application) + lease);
    Key key =
        permissions.may(KeyRange.single(plain), AccessKind.WRITE)
            ? plain
            : Key.of(ReportKey.prefixOf(application, joining.profiles()) + lease);
    KeyRange assignments = KeyRange.prefix(Assignment.prefixOf(application, joining.id()));
    if (!permissions.may(KeyRange.single(key), AccessKind.WRITE)
        || !permissions.may(assignments, AccessKind.READ)) {
      throw permissions.denied();
    }
    return key;
  }

  /**
   * Selects a starting instance for each rollout that has room, and writes its first status report
   * in the same transaction. The report is attached to the instance's lease, so it expires if the
   * instance dies during startup.
   */
  private StepRunner.Attempt<List<Assignment>> decide(
      RolloutReader reader, Requester who, Joining joining) {
    Permissions permissions = steps.permissions(who.caller());
    Key key = reportKey(permissions, joining);
    byte[] json = RolloutJson.firstReport(joining, reader.revision(), steps.nowMillis());
    Instance instance =
        RolloutJson.report(key, json)
            .orElseThrow(() -> Change.invalid("the instance's name and labels are too large"));
    List<Assignment> held = new ArrayList<>(reader.assignments(instance));
    int heldBefore = held.size();
    Transaction transaction = new Transaction(reader);
    for (Stored stored : open(reader, permissions, joining, instance)) {
      Rollout rollout = stored.rollout();
      Optional<Run> next = rollout.run().joinedBy(instance);
      if (next.isPresent() && held.stream().noneMatch(one -> one.run().equals(next.get().id()))) {
        Rollout joined = rollout.at(next.get(), steps.nowMillis());
        transaction.join(joined, instance).store(joined, stored.modRevision());
        held.add(joined.assignment(instance, 0));
      }
    }
    if (held.size() == heldBefore) {
      return steps.nothing(reader, held);
    }
    Command.Put report = new Command.Put(key, json, joining.lease(), false, false, false);
    PermissionGate.check(permissions.auth(), who.caller(), report, lessor::unsortedKeys);
    return steps.write(permissions.elevated(who, false), transaction.put(report), held);
  }

  /**
   * Returns the rollouts with restarts that are in progress and change a layer that the instance
   * reads. The application's name alone is not enough, because two teams can use the same name
   * under different prefixes.
   */
  private List<Stored> open(
      RolloutReader reader, Permissions permissions, Joining joining, Instance instance) {
    return restarting(reader, joining).stream()
        .flatMap(reader::recordOf)
        .filter(one -> one.rollout().isActive())
        .filter(
            one ->
                one.rollout().reach().layers().stream()
                    .anyMatch(
                        layer ->
                            instance.prefixes().contains(layer)
                                && permissions.may(KeyRange.prefix(layer), AccessKind.READ)))
        .toList();
  }
}
