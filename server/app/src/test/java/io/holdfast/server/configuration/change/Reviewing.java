package io.holdfast.server.configuration.change;

import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;

final class Reviewing {
  private Reviewing() {}

  /** Approves a draft as it is now. */
  static Rollout approve(Rollouts approver, String name) {
    return approver.approve(name, approver.get(name).orElseThrow().draft().id());
  }
}
