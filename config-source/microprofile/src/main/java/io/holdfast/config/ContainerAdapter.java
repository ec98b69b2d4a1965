package io.holdfast.config;

import io.holdfast.config.core.apply.Adapter;
import io.holdfast.config.core.apply.Rejection;
import io.holdfast.config.core.apply.Round;
import io.holdfast.config.core.apply.Snapshots;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.config.internal.Follower;
import io.holdfast.config.internal.evidence.RawValues;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * The {@link Adapter} for CDI: applies each configuration change to a Config's lookups, to the log
 * levels and to the container's beans.
 */
final class ContainerAdapter implements Adapter {
  private final Follower beans;
  private final Config config;
  private final List<HoldfastConfigSource> sources;
  private final List<PropertyNames> names;
  private final Executor context;
  private final LogLevels logLevels;

  /**
   * Whether the Config's cache of property names holds the names of a change that was validated but
   * never took effect. If so, the cache is wrong, and must be refilled for the next change, even if
   * that change adds or removes no property.
   */
  private boolean listedCandidate;

  /**
   * The properties that have changed before the container began to validate changes. Some beans may
   * have their new values, so they are injected again even if they are held back.
   */
  private Set<String> changedEarly = Set.of();

  ContainerAdapter(Follower beans, Config config, List<Config> ofModules, Executor context) {
    this.beans = beans;
    this.config = config;
    this.context = context;
    sources = HoldfastConfigSource.among(config);
    logLevels = sources.get(0).logLevels();
    names =
        Stream.concat(Stream.of(config), ofModules.stream())
            .distinct()
            .flatMap(one -> PropertyNames.of(one).stream())
            .toList();
  }

  /**
   * Initializes the beans' live updates and the log levels with the startup values. Returns which
   * values are rejected or ignored.
   */
  Outcome start(Snapshots first) {
    PinnedView view = new PinnedView(first);
    changedEarly = view.changedIn(new MappingSources(sources).view());
    view.run(() -> names.forEach(PropertyNames::start));
    return view.read(() -> beans.start(view).with(logLevels.apply(config, Set.of())));
  }

  @Override
  public Runnable prepare(Snapshots published, Snapshots candidate, Round round) {
    PinnedView before = new PinnedView(published);
    PinnedView after = new PinnedView(candidate);
    Set<String> changed = published.changedIn(candidate);
    changed.addAll(changedEarly);
    Runnable publication =
        () -> {
          changedEarly = Set.of();
          listedCandidate = false;
          sources.forEach(source -> source.store().publish(candidate.of(source.store())));
        };
    if (!changed.isEmpty()) {
      before.run(beans::findTargets);
    }
    return after.read(
        () -> {
          listedCandidate |= !published.hasNamesOf(candidate);
          if (listedCandidate) {
            names.forEach(PropertyNames::renew);
          }
          if (changed.isEmpty()) {
            return publication;
          }
          Runnable withBeans = beans.prepare(changed, before, after, round, publication);
          if (round.isFinal()) {
            changed.stream().filter(after::has).forEach(name -> checkLookups(name, round));
          }
          return withBeans;
        });
  }

  /**
   * Rejects a value that the logging system or a lookup in the application's code would fail on.
   */
  private void checkLookups(String name, Round round) {
    if (logLevels.isInvalid(config, name)) {
      reject(name, name, LogLevels.INVALID, round);
    }
    for (HoldfastConfigSource source : sources) {
      source
          .store()
          .reads()
          .failingLookup(config, name, 0)
          .ifPresent(lookup -> reject(lookup, name, "the value cannot be converted", round));
    }
  }

  private void reject(String target, String name, String reason, Round round) {
    Set<String> inputs = PropertyLookups.during(() -> RawValues.text(config, name)).names();
    round.reject(
        new Rejection(
            target,
            target,
            Set.of(name),
            reason,
            reason,
            (before, after) ->
                before.changedIn(after).stream()
                    .filter(inputs::contains)
                    .collect(Collectors.toSet())));
  }

  @Override
  public Commit takeCommit(Snapshots committed, Snapshots published) {
    return beans.takeCommit(new PinnedView(committed), new PinnedView(published));
  }

  @Override
  public Outcome conclude(Snapshots before, Snapshots after, Round round) {
    Set<String> changed = before.changedIn(after);
    PinnedView view = new PinnedView(after);
    return view.read(
        () ->
            beans
                .conclude(changed, new PinnedView(before), view)
                .with(logLevels.apply(config, changed)));
  }

  @Override
  public void inContext(Runnable steps) {
    context.execute(steps);
  }

  @Override
  public boolean preparesDuringCommit() {
    return true;
  }
}
