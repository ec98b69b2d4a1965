package io.holdfast.server.member.usecase;

import io.holdfast.formats.layers.Reach;
import io.holdfast.server.member.replica.StoreView;
import java.util.List;

/**
 * Tells other features which instances a restart would bring up to date. It checks no permission.
 */
public interface OutdatedInstances {
  /**
   * An instance that runs without some stored value.
   *
   * @param id empty if it takes no part in rollouts
   * @param properties some of those that it names as the cause
   */
  record Outdated(String id, String name, List<String> properties) {}

  /**
   * Includes an instance that has only not reported the latest change. Leaves out one that has
   * rejected a value, because it could not start with that.
   */
  List<Outdated> in(StoreView view, Reach reach);

  /** Only those that report that they need a restart. It parses no report if none does. */
  List<Outdated> needingRestart(StoreView view, Reach reach);
}
