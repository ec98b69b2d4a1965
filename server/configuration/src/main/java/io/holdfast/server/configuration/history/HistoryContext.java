package io.holdfast.server.configuration.history;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.usecase.RolloutActivity;
import io.holdfast.server.configuration.check.PlanService;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.configuration.model.ApplicationRecords;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.usecase.UseCases;
import java.util.List;

/**
 * What the history works with.
 *
 * @param records the keys outside an application's layers that a purge must cover
 */
public record HistoryContext(
    Replica replica,
    UseCases useCases,
    ApplicationDirectory.Source directories,
    PlanService plans,
    RolloutActivity.Source rollouts,
    List<ApplicationRecords> records) {
  public MemberContext member() {
    return replica.context();
  }

  /** Returns the directory of the applications that a caller may see. */
  ApplicationDirectory directory(StoreView store, Caller caller) {
    return directories.open(store, caller);
  }
}
