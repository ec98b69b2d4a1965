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
   * @param behind whether it has only not reported the latest change, and may yet apply it
   */
  record Outdated(String id, String name, boolean behind) {}

  /** Leaves out an instance that has rejected a value, because it could not start with that. */
  List<Outdated> in(StoreView view, Reach reach);
}
