package io.holdfast.server.configuration.change.usecase;

import com.google.common.base.Suppliers;
import com.google.common.collect.Comparators;
import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Evidence.State;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.change.machine.Names;
import io.holdfast.server.configuration.change.machine.Progression;
import io.holdfast.server.configuration.change.machine.Restarts;
import io.holdfast.server.configuration.change.usecase.Uptake.Gap;
import io.holdfast.server.configuration.check.PlanService;
import io.holdfast.server.configuration.check.instance.OutdatedInstances;
import io.holdfast.server.configuration.check.instance.OutdatedInstances.Outdated;
import io.holdfast.server.configuration.check.instance.OutdatedInstances.Unused;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares rollouts with the reports of their instances. Each object serves one request. */
final class Uptakes {
  private static final Pattern SEPARATORS = Pattern.compile("[^\\p{L}\\p{N}]");
  private static final int PROBLEMS_MAX = 10;

  /** The instances that read one set of layers. Their reports are loaded on first use. */
  private record Environment(
      String scope, Supplier<List<Instance>> reporting, Supplier<List<Unused>> unused) {}

  private final StepRunner steps;
  private final RolloutReader reader;
  private final Permissions viewer;

  /** Only one is kept, so that listing many rollouts needs no more memory than showing one. */
  private Optional<Environment> lastRead = Optional.empty();

  /** The IDs of the instances that have started with values that were then rolled back. */
  private final Supplier<Set<String>> startedWithOthers =
      Suppliers.memoize(this::findStartedWithOthers);

  Uptakes(StepRunner steps, RolloutReader reader, Permissions viewer) {
    this.steps = steps;
    this.reader = reader;
    this.viewer = viewer;
  }

  private Set<String> findStartedWithOthers() {
    return steps
        .index()
        .under(reader, "")
        .filter(one -> one.restart() && one.state() == Rollout.State.ROLLED_BACK)
        .flatMap(one -> reader.outdatedBy(one.draftId(), one.state()).stream())
        .collect(Collectors.toSet());
  }

  List<Instance> reporting(Rollout rollout) {
    return environmentOf(rollout).reporting().get();
  }

  /** Returns only the gaps, for a list. */
  Uptake briefly(Rollout rollout) {
    if (!rollout.hasEnded()) {
      return Uptake.NONE;
    }
    return new Comparison(rollout, Set.of()).result(List.of(), "", Names.NONE);
  }

  Uptake of(Rollout rollout) {
    List<Instance> reporting = reporting(rollout);
    boolean manages = viewer.mayWriteLayers(rollout);
    Predicate<String> known = mayNameInstancesOf(rollout);
    Participants all = Participants.of(reporting, reader.assignments(rollout));
    boolean named = mayName(rollout);
    List<String> candidates =
        rollout.isActive()
            ? Progression.restartCandidates(rollout.run(), all.eligible(), all.assigned()).stream()
                .map(Instance::name)
                .toList()
            : List.of();
    return new Comparison(rollout, all.assigned().keySet())
        .result(
            reporting.stream()
                .filter(one -> manages || known.test(one.application()))
                .map(one -> known.test(one.application()) ? one : one.anonymous())
                .toList(),
            waitingFor(rollout, all, named),
            Names.of(candidates, named ? Uptake.NAMES_MAX : 0));
  }

  private boolean mayName(Rollout rollout) {
    return reporting(rollout).stream()
        .map(Instance::application)
        .distinct()
        .allMatch(mayNameInstancesOf(rollout));
  }

  private Predicate<String> mayNameInstancesOf(Rollout rollout) {
    boolean manages = viewer.mayWriteLayers(rollout);
    Set<String> users =
        rollout.reach().users().stream()
            .map(ApplicationKeys::application)
            .collect(Collectors.toSet());
    return application ->
        viewer.mayReadReports(application) || (manages && !users.contains(application));
  }

  private String waitingFor(Rollout rollout, Participants all, boolean named) {
    Optional<Restarts.Inputs> inputs =
        new AutomaticRestarts(steps, reader).inputs(rollout, all.eligible());
    if (inputs.isPresent()) {
      return new Restarts(
              rollout.run(), all.eligible(), all.assigned(), inputs.get(), Progression.Elapsed.NONE)
          .waitingFor(named);
    }
    return rollout.isActive()
        ? Progression.waitingFor(rollout.run(), all.eligible(), all.assigned(), named)
        : "";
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
                            () -> OutdatedInstances.unused(reader.view(), rollout.reach()))));
    lastRead = Optional.of(environment);
    return environment;
  }

  /** An instance can report a property in another spelling, and without its profile. */
  private static String comparable(String property) {
    return SEPARATORS.matcher(ProfileNames.plain(property)).replaceAll("").toLowerCase(Locale.ROOT);
  }

  /** The comparison for one rollout. */
  private final class Comparison {
    private final Rollout rollout;
    private final Set<String> chosen;
    private final long published;
    private final Map<Outdated, Instance> running = new HashMap<>();
    private final Map<Outdated, Gap> gaps = new HashMap<>();
    private final Map<String, Multiset<State>> unusedByProperty = new TreeMap<>();
    private final Supplier<List<Change>> inEffect = Suppliers.memoize(this::changesInEffect);
    private final Supplier<Set<String>> written = Suppliers.memoize(this::writtenProperties);
    private final Supplier<Set<String>> planned = Suppliers.memoize(this::plannedProperties);
    private int unconfirmed;

    Comparison(Rollout rollout, Set<String> chosen) {
      this.rollout = rollout;
      this.chosen = chosen;
      this.published =
          rollout.draft().purpose().changesValues()
              ? reader.publicationOf(rollout.draft().id())
              : 0;
      reporting(rollout).stream()
          .filter(one -> !one.stopping())
          .forEach(one -> running.put(Uptake.keyOf(one), one));
    }

    Uptake result(List<Instance> shown, String waitingFor, Names candidates) {
      if (rollout.state() == Rollout.State.COMPLETED) {
        compareCompleted();
      } else {
        compareUnpublished();
      }
      return new Uptake(
          shown,
          chosen,
          waitingFor,
          candidates,
          gaps,
          !gaps.isEmpty() && mayName(rollout),
          unconfirmed,
          problems());
    }

    private void add(Instance instance, Gap gap) {
      gaps.merge(Uptake.keyOf(instance), gap, Comparators::min);
    }

    /** Finds the instances that still have the values of a run that was rolled back. */
    private void compareUnpublished() {
      Set<String> started = reader.startedWith(rollout.draft());
      for (Instance one : running.values()) {
        if (started.contains(one.id()) && !chosen.contains(one.id())) {
          add(one, Gap.RESTART_REQUIRED);
        } else if (rollout.hasEnded() && one.trialOf(rollout.run()).isPresent()) {
          add(one, Gap.UNCONFIRMED);
        }
      }
    }

    private void compareCompleted() {
      Set<String> noted = rollout.run().options().restart() ? reader.outdatedBy(rollout) : Set.of();
      for (Instance one : running.values()) {
        boolean earlier = one.startRevision() < published;
        if (noted.contains(one.id()) || (earlier && rollout.isRevertWithRestarts())) {
          add(one, Gap.RESTART_REQUIRED);
        }
        // An instance that is still starting does not know yet what it reads only at startup.
        if (one.revision() < published || (earlier && one.initializing()) || lacksList(one)) {
          add(one, Gap.UNCONFIRMED);
          unconfirmed++;
        }
      }
      if (published > 0) {
        environmentOf(rollout).unused().get().forEach(this::compare);
      }
    }

    private boolean lacksList(Instance instance) {
      return rollout.is(Purpose.Kind.SHARED_LAYERS)
          && inEffect.get().stream()
              .flatMap(one -> one.newList().stream())
              .anyMatch(
                  list ->
                      ApplicationKeys.ofLayers(instance.prefixes())
                          .filter(read -> !read.uses().equals(list.uses()))
                          .isPresent());
    }

    private void compare(Unused report) {
      Instance instance = running.get(report.instance());
      // What an instance says while it tries another rollout is about that one's values.
      if (instance == null
          || !instance.trials().isEmpty()
          || (report.seen() < published && !report.fallback())) {
        return;
      }
      report
          .properties()
          .forEach(
              (name, state) -> {
                if (isChanged(name, state)
                    && !(state == State.STARTUP && hasLaterValues(instance))) {
                  unusedByProperty
                      .computeIfAbsent(name, first -> EnumMultiset.create(State.class))
                      .add(state);
                  add(
                      instance,
                      switch (state) {
                        case REJECTED -> Gap.REJECTED;
                        case STARTUP -> Gap.RESTART_REQUIRED;
                        default -> Gap.OVERRIDDEN;
                      });
                }
              });
    }

    /** Such an instance needs a restart because of a later rollout, which was rolled back. */
    private boolean hasLaterValues(Instance instance) {
      return instance.startRevision() >= published
          && startedWithOthers.get().contains(instance.id());
    }

    /** A plan also finds what changes through references, but most instances override something. */
    private boolean isChanged(String property, State state) {
      String name = comparable(property);
      return written.get().contains(name)
          || ((state == State.STARTUP
                  || state == State.REJECTED
                  || rollout.is(Purpose.Kind.SHARED_LAYERS))
              && planned.get().contains(name));
    }

    private List<Change> changesInEffect() {
      return reader.changes(rollout.draft()).stream()
          .filter(one -> !reader.conflicts(one.inverse()))
          .toList();
    }

    private Set<String> writtenProperties() {
      return inEffect.get().stream()
          .flatMap(change -> RolloutNotices.propertiesOf(rollout, change).stream())
          .map(Uptakes::comparable)
          .collect(Collectors.toSet());
    }

    /** Only the latest rollout of its layers is planned, because that takes long. */
    private Set<String> plannedProperties() {
      boolean latest =
          steps
              .index()
              .of(reader, rollout.target())
              .filter(one -> one.scope().equals(rollout.scope()) && one.purpose().changesValues())
              .allMatch(one -> reader.publicationOf(one.draftId()) <= published);
      if (!latest || inEffect.get().isEmpty()) {
        return Set.of();
      }
      return WorkMeter.part(
          () ->
              new DraftPlans(steps, reader, steps.permissions(Caller.CLUSTER))
                      .ofChanges(rollout, PlanService.under(rollout.root(), false, ""))
                      .applications()
                      .stream()
                      .flatMap(one -> one.profiles().stream())
                      .flatMap(one -> one.changes().stream())
                      .map(one -> comparable(one.name()))
                      .collect(Collectors.toSet()));
    }

    private List<String> problems() {
      if (unusedByProperty.isEmpty() || !viewer.maySeeFindings(rollout) || !mayName(rollout)) {
        return List.of();
      }
      return unusedByProperty.entrySet().stream()
          .flatMap(
              one ->
                  one.getValue().entrySet().stream()
                      .filter(
                          state ->
                              state.getElement() != State.OVERRIDDEN
                                  || state.getCount() == running.size())
                      .map(
                          state ->
                              Texts.shortened(one.getKey())
                                  + describe(state.getElement(), state.getCount())))
          .limit(PROBLEMS_MAX)
          .toList();
    }

    private String describe(State state, int count) {
      String where = " on " + count + " of " + running.size() + " instances";
      return switch (state) {
        case REJECTED -> " is rejected" + where;
        case BUILD_TIME -> " was fixed at build time" + where;
        case STARTUP -> " needs a restart" + where;
        default -> " is overridden on every instance";
      };
    }
  }
}
