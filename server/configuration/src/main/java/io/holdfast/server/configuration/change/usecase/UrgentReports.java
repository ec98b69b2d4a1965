package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.WriteCost;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Response;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Marks the write of an instance's status report as urgent unless it is large. It then does not
 * queue behind other writes, which would delay the rollback of a failing rollout.
 */
public final class UrgentReports implements WriteCheck {
  private static final KeyRange REPORTS = KeyRange.prefix(RolloutKeys.INSTANCES);
  private static final int REPORT_BYTES_MAX = 32 << 10;

  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest write, Next next) {
    boolean report =
        write.command() instanceof Command.Put put
            && REPORTS.contains(put.key())
            && WriteCost.requestBytes(put) <= REPORT_BYTES_MAX
            && !WriteCost.dependsOnStore(put);
    return next.proceed(
        report ? write.by(write.requester().with(Set.of(Exemption.URGENT))) : write);
  }
}
