package io.holdfast.config;

import io.holdfast.config.core.Change;
import io.holdfast.config.core.ChangeApplier;
import io.holdfast.config.core.LiveStore;
import io.holdfast.config.core.apply.Adapter;
import io.holdfast.config.core.apply.Round;
import io.holdfast.config.core.apply.Snapshots;
import io.holdfast.config.core.status.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The {@link Adapter} that passes changes to the function given to {@link ConfigWatch#follow}.
 * Lookups see a change before the function does, so if it refuses the values, that is reported but
 * they stay in effect.
 */
final class FollowerAdapter extends ChangeApplier implements Adapter {
  private static final System.Logger LOG = System.getLogger(FollowerAdapter.class.getName());
  private static final String REASON = "the function passed to ConfigWatch.follow cannot use it";

  private final List<LiveStore> stores;
  private final Predicate<Change> takeOver;

  /**
   * The properties to report as rejected, each with the reason. The application's function given to
   * {@link ConfigWatch#follow} does not say which value it refuses, so these are all properties
   * that have changed since it last accepted a change.
   */
  private final Map<String, String> refused = new HashMap<>();

  FollowerAdapter(List<LiveStore> stores, Predicate<Change> takeOver) {
    this.stores = stores;
    this.takeOver = takeOver;
  }

  @Override
  protected List<LiveStore> stores() {
    return stores;
  }

  @Override
  protected Object part(LiveStore store) {
    return this;
  }

  @Override
  public Runnable prepare(Snapshots published, Snapshots candidate, Round round) {
    return () -> {};
  }

  @Override
  public Commit takeCommit(Snapshots committed, Snapshots published) {
    Change change = Change.between(committed, published);
    return new Commit() {
      @Override
      public void set(Round round) {
        if (change.names().isEmpty()) {
          return;
        }
        if (accepts(change)) {
          refused.clear();
        } else {
          change.names().forEach(name -> refused.put(name, REASON));
        }
      }

      @Override
      public void recreate(Round round) {
        // Without a container, there are no refresh-scoped beans.
      }
    };
  }

  private boolean accepts(Change change) {
    try (ConfigPin pin = ConfigPin.at(change.snapshots())) {
      return takeOver.test(change);
    } catch (RuntimeException | Error failure) {
      LOG.log(
          System.Logger.Level.WARNING, "the function passed to ConfigWatch.follow failed", failure);
      return false;
    }
  }

  @Override
  public Outcome conclude(Snapshots before, Snapshots after, Round round) {
    return new Outcome(refused, Set.of(), refused.isEmpty(), refused.isEmpty());
  }

  @Override
  public void inContext(Runnable steps) {
    steps.run();
  }

  @Override
  public boolean preparesDuringCommit() {
    return false;
  }
}
