package io.holdfast.config.inject;

import io.holdfast.config.core.apply.Round;
import io.holdfast.config.internal.FollowedStores;
import io.holdfast.config.internal.StoreView;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.evidence.Reads;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * The data sources of a Quarkus application whose credentials change live; on other runtimes, none.
 * They are found at first use, because Quarkus creates them after this library has started.
 * Thread-safe.
 */
final class DataSources {
  private static final String PREFIX = "quarkus.datasource.";

  private final BeanContainer container;
  private final Config config;
  private final FollowedStores stores;
  private final boolean enabled;
  private volatile Optional<StoreView> first = Optional.empty();
  private volatile boolean stopped;

  // Guarded by this.
  private Optional<List<PoolCredentials>> found = Optional.empty();
  private final List<String> schemaNames = new ArrayList<>();

  DataSources(BeanContainer container, Config config, FollowedStores stores, boolean enabled) {
    this.enabled = enabled && OptionalDependencies.hasAgroal();
    this.container = container;
    this.config = config;
    this.stores = stores;
  }

  /** Takes the values that the application has started with. */
  void start(StoreView view) {
    first = Optional.of(view).filter(any -> enabled);
  }

  /**
   * Tests the credentials that come from a rollout in progress. The pool itself connects only on
   * first use, which may be after the rollout has completed.
   */
  void checkStagedStart() {
    first
        .filter(StoreView::isOverlaid)
        .ifPresent(view -> pools().forEach(pool -> pool.requireWorking(view.stagedNames())));
  }

  void stop() {
    stopped = true;
  }

  private synchronized List<PoolCredentials> pools() {
    if (found.isEmpty() && first.isPresent() && !stopped) {
      found = Optional.of(first.get().read(this::find));
    }
    return found.orElse(List.of());
  }

  private List<PoolCredentials> find() {
    List<PoolCredentials> pools = new ArrayList<>();
    boolean allNamed = true;
    for (Map.Entry<String, Optional<PoolCredentials.Pool>> one :
        AgroalPool.all(container, () -> stopped).entrySet()) {
      Optional<PoolCredentials> live = one.getValue().flatMap(pool -> follow(one.getKey(), pool));
      live.ifPresent(pools::add);
      live.ifPresent(pool -> schemaNames.addAll(pool.liveSettings()));
      allNamed &= live.isPresent() || one.getKey().isEmpty();
    }
    // The schema has one entry for a setting of all named data sources.
    if (allNamed && !pools.isEmpty() && !OptionalDependencies.hasReactiveDataSources()) {
      schemaNames.addAll(List.of(PREFIX + "*.username", PREFIX + "*.password"));
    }
    return pools;
  }

  /** Returns empty unless the pool has its credentials from properties that only it uses. */
  private Optional<PoolCredentials> follow(String name, PoolCredentials.Pool pool) {
    PoolCredentials.Names names =
        new PoolCredentials.Names(
            setting(name, "username"), setting(name, "password"), setting(name, "jdbc.url"));
    boolean shared =
        OptionalDependencies.hasReactiveDataSources()
            && !RawValues.text(config, setting(name, "reactive")).equals(Optional.of("false"));
    if (shared
        || !names.login(config).equals(pool.current())
        || Stream.of(names.user(), names.password()).anyMatch(stores.listed()::needsRestart)) {
      return Optional.empty();
    }
    String title = name.isEmpty() ? "the default data source" : "the data source " + name;
    return Optional.of(new PoolCredentials(title, names, config, pool, stores::applyAgain));
  }

  /** Returns the name of a setting, with quotes around the data source if it is set that way. */
  private String setting(String source, String rest) {
    if (source.isEmpty()) {
      return PREFIX + rest;
    }
    String plain = PREFIX + source + "." + rest;
    return RawValues.isSet(config, plain) ? plain : PREFIX + '"' + source + "\"." + rest;
  }

  /** Tests changed credentials, and returns the action that passes them to their pools. */
  Runnable prepare(Set<String> changed, StoreView after, Round round) {
    List<Runnable> actions =
        pools().stream().map(one -> one.prepare(changed, after, round)).toList();
    return () -> actions.forEach(Runnable::run);
  }

  /** Returns the titles of the data sources that a change of the property reaches. */
  List<String> following(String name) {
    return pools().stream().filter(one -> one.follows(name)).map(one -> one.title).toList();
  }

  /** Whether the property is itself the user or password setting of such a data source. */
  boolean isCredential(String name) {
    return pools().stream().anyMatch(one -> one.liveSettings().contains(name));
  }

  /** Whether a lookup was made by Quarkus for the credentials of such a data source. */
  boolean replaces(Reads.Reader reader, String name) {
    return reader.framework()
        && (isCredential(name) || (reader.mapping() && !following(name).isEmpty()));
  }

  /** Returns the names in the schema of Quarkus that need no restart. */
  synchronized List<String> liveInSchema() {
    return pools().isEmpty() ? List.of() : List.copyOf(schemaNames);
  }
}
