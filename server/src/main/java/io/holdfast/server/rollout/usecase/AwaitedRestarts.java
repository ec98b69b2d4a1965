package io.holdfast.server.rollout.usecase;

import com.google.common.base.Suppliers;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.member.usecase.Notice;
import io.holdfast.server.member.usecase.OutdatedInstances;
import io.holdfast.server.member.usecase.OutdatedInstances.Outdated;
import io.holdfast.server.rollout.Change;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.Summary;
import io.holdfast.server.rollout.Value;
import io.holdfast.server.rollout.machine.Instance;
import io.holdfast.server.rollout.machine.Names;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the instances that need a restart to get the stored values. Each object serves one request.
 *
 * <p>An instance needs a restart if its status report says so, or if a rollout with restarts has
 * recorded that it runs with outdated values. The reports alone are not enough, because an instance
 * cannot detect every property that is read only at startup.
 */
final class AwaitedRestarts {
  private static final int NAMES_MAX = 100;
  private static final Pattern SEPARATORS = Pattern.compile("[^\\p{L}\\p{N}]");

  /**
   * The instances that need a restart: those that can take part in rollouts, and the names of those
   * that cannot.
   */
  record Found(List<Instance> eligible, List<String> others) {
    int count() {
      return eligible.size() + others.size();
    }
  }

  /**
   * The instances that read one set of layers. Their status reports are loaded on first use.
   *
   * @param scope identifies the set of layers
   * @param reporting supplies all those instances
   * @param needingRestart supplies the ones that need a restart
   */
  private record Environment(
      String scope, Supplier<List<Instance>> reporting, Supplier<List<Outdated>> needingRestart) {}

  private final StepRunner steps;
  private final RolloutReader reader;
  private final OutdatedInstances states;

  /**
   * The instance reports that were read last. Those of only one set of layers are cached, so that
   * listing many rollouts needs no more memory than showing one.
   */
  private Optional<Environment> lastRead = Optional.empty();

  AwaitedRestarts(StepRunner steps, RolloutReader reader, OutdatedInstances states) {
    this.steps = steps;
    this.reader = reader;
    this.states = states;
  }

  /**
   * Returns the instances to restart, including those that have not reported the latest change yet,
   * which may need a restart too.
   */
  Found toRestart(Rollout restart, List<Instance> reporting) {
    ApplicationKeys application = reader.resolve(restart.place());
    List<Summary> withRestarts =
        (application.isReadByOthers()
                ? steps.index().under(reader, application.root())
                : application.owners().stream().flatMap(one -> steps.index().changing(reader, one)))
            .filter(Summary::restart)
            .toList();
    Set<String> noted = new HashSet<>();
    Set<Instance> earlier = new LinkedHashSet<>();
    for (Summary one : withRestarts) {
      noted.addAll(reader.outdatedBy(one.draftId(), one.state()));
      if (one.revertWithRestarts()) {
        WorkMeter.part(() -> reader.find(one.name()))
            .ifPresent(revert -> earlier.addAll(reader.startedBefore(revert.rollout(), reporting)));
      }
    }
    return found(reporting, noted, earlier, states.in(reader.view(), restart.reach()));
  }

  private static Found found(
      List<Instance> reporting,
      Set<String> noted,
      Collection<Instance> earlier,
      List<Outdated> reported) {
    Set<String> ids = new HashSet<>(noted);
    earlier.forEach(one -> ids.add(one.id()));
    reported.forEach(one -> ids.add(one.id()));
    List<String> others =
        reported.stream().filter(one -> one.id().isEmpty()).map(Outdated::name).toList();
    Set<String> known = Set.copyOf(others);
    return new Found(
        reporting.stream()
            .filter(one -> one.isEligible() && !one.stopping() && ids.contains(one.id()))
            .toList(),
        Stream.concat(
                others.stream(),
                earlier.stream()
                    .filter(
                        one -> !one.isEligible() && !one.stopping() && !known.contains(one.name()))
                    .map(Instance::name))
            .toList());
  }

  /**
   * Adds two things to a completed rollout's status: the names of the instances that need a restart
   * to get the stored values, and the number of instances for which that is not known yet. The
   * status of any other rollout is returned unchanged.
   */
  Status addTo(Status status, Permissions permissions) {
    Rollout rollout = status.rollout();
    if (rollout.state() != Rollout.State.COMPLETED) {
      return status;
    }
    List<String> names = namesOf(rollout, environmentOf(rollout).needingRestart().get());
    long published = rollout.isRestartOnly() ? 0 : reader.publicationOf(rollout.draft().id());
    long unconfirmed =
        status.instances().stream()
            .filter(one -> !one.stopping())
            // An instance that is still starting does not know yet which properties it reads only
            // at startup.
            .filter(
                one ->
                    one.revision() < published
                        || (one.initializing() && one.startRevision() < published))
            .count();
    return status.withOutdated(shown(rollout, names, permissions), (int) unconfirmed);
  }

  /**
   * Adds to each rollout of a list the instances that need a restart for it (see {@link #inList}),
   * keeping the order of the list.
   */
  List<Status> addTo(List<Status> listed, Permissions permissions) {
    List<Status> all = new ArrayList<>(listed);
    Map<String, List<Integer>> byScope =
        IntStream.range(0, all.size())
            .boxed()
            .collect(Collectors.groupingBy(at -> listed.get(at).rollout().scope()));
    for (List<Integer> environment : byScope.values()) {
      for (int at : environment) {
        Status one = listed.get(at);
        List<String> names = WorkMeter.part(() -> inList(one.rollout()));
        all.set(at, one.withOutdated(shown(one.rollout(), names, permissions), 0));
      }
    }
    return all;
  }

  /**
   * Returns the names of the instances to show as needing a restart when a rollout is listed. For
   * the latest rollout of its layers, these are all instances that report such a need. For an
   * earlier one, they are only those that need a restart because of its changes.
   */
  List<String> inList(Rollout rollout) {
    if (rollout.state() != Rollout.State.COMPLETED) {
      return List.of();
    }
    List<Outdated> reported = environmentOf(rollout).needingRestart().get();
    return namesOf(
        rollout, reported.isEmpty() || isLatest(rollout) ? reported : causedBy(rollout, reported));
  }

  private boolean isLatest(Rollout rollout) {
    String scope = rollout.scope();
    return steps
        .index()
        .of(reader, rollout.target())
        .filter(one -> one.state() == Rollout.State.COMPLETED && one.scope().equals(scope))
        .filter(one -> one.restartOnly() == rollout.isRestartOnly())
        .noneMatch(one -> one.updatedMillis() > rollout.updatedMillis());
  }

  /**
   * Narrows {@code reported}, the instances that need a restart, to those that need it because of a
   * property that this rollout changed. A large draft, which is stored in several keys, is too
   * costly to read when rollouts are listed. For one of those, all instances in {@code reported}
   * that were running when the rollout was published are returned.
   */
  private List<Outdated> causedBy(Rollout rollout, List<Outdated> reported) {
    Set<List<String>> earlier =
        reader.startedBefore(rollout, environmentOf(rollout).reporting().get()).stream()
            .map(one -> List.of(one.id(), one.name()))
            .collect(Collectors.toSet());
    List<Outdated> ranThen =
        reported.stream().filter(one -> earlier.contains(List.of(one.id(), one.name()))).toList();
    if (ranThen.isEmpty() || rollout.draft().parts() > 1) {
      return ranThen;
    }
    Set<String> changed = new HashSet<>();
    for (Change change : reader.changes(rollout.draft())) {
      String key = change.key().toString();
      Notice.propertiesOf(
              key.substring(rollout.layerOf(key).length()),
              change.before().map(Value::bytes),
              change.after().map(Value::bytes))
          .forEach(name -> changed.add(comparable(name)));
    }
    return ranThen.stream()
        .filter(
            one ->
                one.properties().stream()
                    .map(AwaitedRestarts::comparable)
                    .anyMatch(changed::contains))
        .toList();
  }

  /**
   * Normalizes a property name, because an instance can report it in another spelling, and without
   * its profile.
   */
  private static String comparable(String property) {
    return SEPARATORS.matcher(ProfileNames.plain(property)).replaceAll("").toLowerCase(Locale.ROOT);
  }

  private List<String> namesOf(Rollout rollout, List<Outdated> reported) {
    Set<String> noted = rollout.run().options().restart() ? reader.outdatedBy(rollout) : Set.of();
    if (reported.isEmpty() && noted.isEmpty() && !rollout.isRevertWithRestarts()) {
      return List.of();
    }
    List<Instance> reporting = environmentOf(rollout).reporting().get();
    List<Instance> earlier =
        rollout.isRevertWithRestarts() ? reader.startedBefore(rollout, reporting) : List.of();
    Found found = found(reporting, noted, earlier, reported);
    return Stream.concat(found.eligible().stream().map(Instance::name), found.others().stream())
        .toList();
  }

  private Environment environmentOf(Rollout rollout) {
    String scope = rollout.scope() + rollout.draft().reached() + rollout.draft().users();
    Environment environment =
        lastRead
            .filter(one -> one.scope().equals(scope))
            .orElseGet(
                () ->
                    new Environment(
                        scope,
                        Suppliers.memoize(() -> reader.instances(rollout)),
                        Suppliers.memoize(
                            () -> states.needingRestart(reader.view(), rollout.reach()))));
    lastRead = Optional.of(environment);
    return environment;
  }

  private static Names shown(Rollout rollout, List<String> names, Permissions permissions) {
    if (names.isEmpty()) {
      return Names.NONE;
    }
    boolean named =
        (permissions.mayWriteLayers(rollout) && rollout.draft().users().isEmpty())
            || permissions.mayReadReports(rollout);
    return Names.of(names, named ? NAMES_MAX : 0);
  }
}
