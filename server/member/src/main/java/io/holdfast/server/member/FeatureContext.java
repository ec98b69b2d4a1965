package io.holdfast.server.member;

import io.holdfast.server.member.opening.Resources;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.usecase.UseCases;
import io.holdfast.server.service.WritePhase;
import java.util.concurrent.ExecutorService;

/** Gives a {@link ServerFeature} access to the member that it is installed in. */
public record FeatureContext(Replica replica, UseCases useCases, Resources resources) {
  public MemberContext member() {
    return replica.context();
  }

  /**
   * Adds a check that writes must pass. It runs in the given phase, after the checks that were
   * added to that phase earlier.
   */
  public void addCheck(WritePhase phase, WriteCheck check) {
    replica.commands().chain().add(phase, check);
  }

  /**
   * Adds an extension: a {@code Duty}, {@code BindableService}, {@code MetricSource} or {@code
   * ReadCheck}, or an object that the feature's REST resources look up.
   */
  public <T> void add(Class<T> type, T extension) {
    useCases.extensions().add(type, extension);
  }

  /** Creates an executor with one thread, which ends with the member. */
  public ExecutorService thread(String suffix) {
    return resources.ended(
        member().environment().workers(member().config().name() + suffix, 1, Integer.MAX_VALUE));
  }
}
