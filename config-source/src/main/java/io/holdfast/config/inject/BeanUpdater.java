package io.holdfast.config.inject;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.ConfigRejected;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.config.internal.FollowedStores;
import io.holdfast.config.internal.Follower;
import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.StoreView;
import io.holdfast.config.internal.evidence.Readers;
import io.holdfast.config.internal.schema.RuntimeMappings;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Applies each change to the application, in one order: values, fields and holders, {@code
 * RefreshScoped} beans. Then works out what could not follow.
 */
final class BeanUpdater implements Follower {
  private final BeanContainer container;
  private final BeanCatalog catalog;
  private final LiveValues values;
  private final LiveBeans beans;
  private final RefreshedBeans refreshed;
  private final Consumer<Object> registration;
  private final PendingNotifications notices = new PendingNotifications();
  private final Rejections rejections;
  private final IgnoredProperties ignored;
  private final RestartRequired restart;
  private final HiddenValues hidden;

  /**
   * @param registration takes an instance that the container did not announce
   */
  BeanUpdater(
      BeanContainer container,
      BeanCatalog catalog,
      LiveValues values,
      LiveBeans beans,
      RefreshedBeans refreshed,
      Consumer<Object> registration,
      FollowedStores stores) {
    this.container = container;
    this.catalog = catalog;
    this.values = values;
    this.beans = beans;
    this.refreshed = refreshed;
    this.registration = registration;
    rejections = new Rejections(name -> values.reader().text(name));
    RuntimeMappings mappings = new RuntimeMappings(values.reader().config());
    ignored = new IgnoredProperties(values, mappings);
    hidden = new HiddenValues(values);
    restart = new RestartRequired(values, beans, catalog, mappings, stores);
  }

  @Override
  public Outcome start(StoreView view) {
    catalog.points().forEach(values::add);
    values.reader().mappings().forEach(values::add);
    catalog.warnOfFixed(restart.listed);
    ignored.start(view);
    if (view.isOverlaid()) {
      // No change will come to find out what the values are made from.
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
    return new BeanEvidence(catalog, values, rejections, ignored, restart);
  }

  @Override
  public void prepare() {
    catalog.unannouncedInstances().forEach(registration);
    restart.prepare();
    hidden.prepare();
    values.readPending();
  }

  @Override
  public Outcome apply(Set<String> names, StoreView before, StoreView after) {
    if (names.isEmpty()) {
      ignored.update(names, after);
      restart.update(names, Map.of(), before);
      return outcome();
    }
    rejections.during(after.revision(), names);
    LiveValues.Refresh refresh = values.refresh(names, rejections);
    beans.refresh(refresh.renewed(), after.revision(), rejections, notices);
    catalog.startupCode().refreshInputs.forEach(refreshed::addInputs);
    refreshed.refresh(names, refresh.renewed(), container::createCreationalContext, rejections);
    hidden.update(names);
    ignored.update(names, after);
    Set<String> effective = new HashSet<>(names);
    effective.removeIf(
        name -> ignored.isFixedAtBuildTime(name) || RuntimeSettings.isReadBeforeStore(name));
    restart.update(effective, refresh.changedInputs(), before);
    return outcome();
  }

  @Override
  public Set<String> rejectedInputs() {
    return rejections.inputsOfValues();
  }

  private Outcome outcome() {
    Map<String, String> rejected = new HashMap<>(rejections.standing());
    boolean complete = rejected.isEmpty();
    rejected.putAll(ignored.standing());
    Map<String, String> published = new HashMap<>(rejections.published());
    published.putAll(ignored.standing());
    return new Outcome(rejected, published, restart.names(), complete, complete);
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
