package io.holdfast.config.inject;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.ConfigRejected;
import io.holdfast.config.core.apply.Adapter;
import io.holdfast.config.core.apply.Findings;
import io.holdfast.config.core.apply.Round;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.config.internal.FollowedStores;
import io.holdfast.config.internal.Follower;
import io.holdfast.config.internal.StoreView;
import io.holdfast.config.internal.evidence.Readers;
import io.holdfast.config.internal.schema.RuntimeMappings;
import jakarta.enterprise.context.spi.Contextual;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Applies each change to the application in a fixed order: it converts the values, sets fields and
 * {@code Live} holders, and then recreates {@code RefreshScoped} beans. Before that, it determines
 * which properties need a restart.
 */
final class BeanUpdater implements Follower {
  private final BeanContainer container;
  private final BeanCatalog catalog;
  private final LiveValues values;
  private final LiveBeans beans;
  private final RefreshedBeans refreshed;
  private final Consumer<Object> registration;
  private final PendingNotifications notices = new PendingNotifications();
  private final Findings findings = new Findings();
  private final IgnoredProperties ignored;
  private final RestartRequired restart;
  private final HiddenValues hidden;
  private boolean foundProviders;

  /** The properties that the current change concerns, including those that it holds back. */
  private final Set<String> validated = new HashSet<>();

  /**
   * The new values that lookups already see, but that have not been injected into the beans yet.
   */
  private Published uncommitted = new Published();

  /**
   * The injected values that the current change has replaced, each with the names of the properties
   * that it is built from.
   */
  private final Map<ValuePoint, Set<String>> committedInputs = new HashMap<>();

  /**
   * The refresh-scoped beans that could not be recreated in the last change, each with the
   * configuration that its instance still has.
   */
  private final Map<Contextual<?>, StoreView> unreplaced = new HashMap<>();

  /**
   * Creates the updater for the beans of a CDI container.
   *
   * @param registration registers a bean instance for live updates. It is called for instances
   *     whose creation the container did not report to this library
   */
  BeanUpdater(
      BeanContainer container,
      BeanCatalog catalog,
      LiveValues values,
      LiveBeans beans,
      RefreshedBeans refreshed,
      Consumer<Object> registration,
      DataSources dataSources,
      FollowedStores stores) {
    this.container = container;
    this.catalog = catalog;
    this.values = values;
    this.beans = beans;
    this.refreshed = refreshed;
    this.registration = registration;

    RuntimeMappings mappings = new RuntimeMappings(values.reader().config());
    ignored = new IgnoredProperties(values, mappings);
    hidden = new HiddenValues(values);
    restart = new RestartRequired(values, beans, catalog, mappings, dataSources, stores, ignored);
  }

  @Override
  public Outcome start(StoreView view) {
    restart.dataSources.start(view);
    catalog.points().forEach(values::add);
    values.reader().mappings().forEach(values::add);
    values.confirm(view);
    catalog.warnOfFixed(restart.listed);
    ignored.start(view);
    if (view.isOverlaid()) {
      // A staged rollout's changes are already in effect at startup. Which properties each injected
      // value depends on is normally found at the first configuration change. The rollout causes no
      // such change here, so find that out now by reading the values.
      values.readPending();
    }
    return outcome();
  }

  @Override
  public boolean hasDeferredChecks() {
    return ignored.hasDeferred();
  }

  @Override
  public Readers readers() {
    return new BeanEvidence(catalog, values, findings, ignored, restart);
  }

  @Override
  public Findings findings() {
    return findings;
  }

  @Override
  public void findTargets() {
    if (!foundProviders) {
      foundProviders = true;
      catalog.ownClasses().keySet().stream()
          .filter(catalog::isInstantiated)
          .forEach(this::addProviders);
    }
    catalog.unannouncedInstances().forEach(registration);
    restart.prepare();
    hidden.prepare();
    values.readPending();
  }

  private void addProviders(Class<?> type) {
    Set<ValuePoint> points = new HashSet<>();
    LiveClass.addHolders(type, points, points);
    points.stream()
        .filter(ValuePoint.Property.class::isInstance)
        .forEach(point -> values.addOnDemand(point, type));
  }

  private TargetFailures failures(Set<String> names, Round round) {
    return new TargetFailures(name -> values.reader().text(name), names, round);
  }

  @Override
  public Runnable prepare(
      Set<String> names, StoreView before, StoreView after, Round round, Runnable toLookups) {
    Runnable toPools = restart.dataSources.prepare(names, after, round);
    Map<ValuePoint, LiveValues.Renewal> renewals =
        values.validate(names, before, failures(names, round));
    validated.addAll(names);
    if (round.isFinal()) {
      restart.find(names, renewals, before, round);
    }
    return () -> {
      toPools.run();
      toLookups.run();
      after.run(() -> values.publish(renewals, names, uncommitted.inputs));
      values.confirm(after);
      uncommitted.renewals.putAll(renewals);
      uncommitted.names.addAll(names);
    };
  }

  @Override
  public Adapter.Commit takeCommit(StoreView committed, StoreView published) {
    Published taken = uncommitted;
    uncommitted = new Published();
    taken.before = committed;
    taken.after = published;
    return taken;
  }

  /** Validated values that lookups already see, but that are not injected into the beans yet. */
  private final class Published implements Adapter.Commit {
    final Map<ValuePoint, LiveValues.Renewal> renewals = new HashMap<>();
    final Map<ValuePoint, Set<String>> inputs = new HashMap<>();
    final Set<String> names = new HashSet<>();
    StoreView before;
    StoreView after;
    private Set<ValuePoint> renewed = Set.of();

    private Set<String> inputsOf(ValuePoint point) {
      return inputs.getOrDefault(point, values.madeFrom(point));
    }

    @Override
    public void set(Round round) {

      renewed = values.commit(renewals);
      after.run(
          () -> beans.refresh(renewed, after.revision(), this::inputsOf, failures(names, round)));
      renewed.forEach(
          point ->
              committedInputs
                  .computeIfAbsent(point, first -> new HashSet<>())
                  .addAll(inputsOf(point)));
    }

    @Override
    public void recreate(Round round) {
      if (!names.isEmpty()) {
        after.run(() -> recreate(failures(names, round)));
      }
    }

    private void recreate(TargetFailures failures) {
      catalog.startupCode().refreshInputs.forEach(refreshed::addInputs);
      Map<Contextual<?>, Throwable> failed =
          refreshed.refresh(names, renewed, container::createCreationalContext, this::isUpToDate);
      unreplaced.keySet().retainAll(failed.keySet());
      failed.forEach(
          (bean, failure) -> {
            unreplaced.putIfAbsent(bean, before);
            failures.report(
                RefreshedBeans.title(bean), refreshed.madeFrom(bean, this::inputsOf), failure);
          });
    }

    /**
     * Returns whether a refresh-scoped bean that could not be recreated for an earlier change is up
     * to date again: every property that it depends on is back at the value that its instance was
     * created with.
     */
    private boolean isUpToDate(Contextual<?> bean) {
      return unreplaced.containsKey(bean)
          && Collections.disjoint(
              unreplaced.get(bean).changedIn(after), refreshed.madeFrom(bean, this::inputsOf));
    }
  }

  @Override
  public Outcome conclude(Set<String> names, StoreView before, StoreView after) {
    Map<ValuePoint, Set<String>> changedInputs = new HashMap<>(committedInputs);
    committedInputs.clear();
    changedInputs.values().forEach(inputs -> inputs.retainAll(names));
    changedInputs.values().removeIf(Set::isEmpty);
    changedInputs.keySet().forEach(point -> beans.announce(point, notices));
    if (!validated.isEmpty()) {
      hidden.update(validated);
      validated.clear();
    }
    ignored.update(names, after);
    names.forEach(restart::followExpression);
    return outcome();
  }

  private Outcome outcome() {
    return new Outcome(ignored.standing(), Set.of(), true, true);
  }

  @Override
  public void rejected(ConfigRejected rejection) {
    notices.add(
        rejection.target(),
        () -> container.getEvent().select(ConfigRejected.class).fire(rejection));
  }

  @Override
  public void applied(ConfigChanged change) {
    notices.tellAll();
    if (!change.names().isEmpty()) {
      container.getEvent().select(ConfigChanged.class).fire(hidden.hideIn(change));
    }
  }
}
