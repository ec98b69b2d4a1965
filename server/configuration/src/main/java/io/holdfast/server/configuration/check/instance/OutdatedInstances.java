package io.holdfast.server.member.usecase;

import io.holdfast.formats.layers.Reach;
import io.holdfast.server.member.replica.StoreView;
import java.util.List;

/**
 * Tells other features which instances a restart would bring up to date. It checks no permission.
 */
public interface OutdatedInstances {
  /**
   * An instance that has not applied some value that the store has for it.
   *
   * @param id empty if it takes no part in rollouts
   * @param properties some of the properties that it reports as the cause
   */
  record Outdated(String id, String name, List<String> properties) {}

  /**
   * Returns the application instances that have not applied some stored value. This includes one
   * that has merely not reported the latest change yet. An instance that has rejected a value is
   * left out, because it could not start with that value.
   *
   * @param reach only the instances that read one of its layers are returned
   */
  List<Outdated> in(StoreView view, Reach reach);

  /**
   * Returns only the instances that report that they need a restart. It parses no report if none
   * does.
   */
  List<Outdated> needingRestart(StoreView view, Reach reach);
}
