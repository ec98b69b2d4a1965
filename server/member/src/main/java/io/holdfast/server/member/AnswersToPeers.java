package io.holdfast.server.member;

import io.holdfast.server.apply.Membership;
import io.holdfast.server.member.duty.Duties;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.usecase.UseCases;
import io.holdfast.server.transport.Availability;
import io.holdfast.server.transport.Integrity;
import io.holdfast.server.transport.LeaseAuthority;
import io.holdfast.server.transport.LocalMember;
import io.holdfast.server.transport.MembershipAuthority;
import java.util.function.Supplier;

/** What the other members may ask of this one, or tell it. */
record AnswersToPeers(
    Replica replica, UseCases useCases, Duties duties, Supplier<Availability> state)
    implements LocalMember {
  private static final System.Logger LOGGER = System.getLogger(AnswersToPeers.class.getName());

  @Override
  public LeaseAuthority leases() {
    return useCases.localLeases();
  }

  @Override
  public MembershipAuthority memberships() {
    return useCases.memberships();
  }

  @Override
  public Membership membership() {
    return replica.context().applier().members().membership();
  }

  @Override
  public Availability availability() {
    return state.get();
  }

  @Override
  public Integrity integrity() {
    return revision ->
        duties
            .comparison()
            .report(revision)
            .thenApply(report -> report.with(useCases.maintenance().overview().usage()))
            // The applied index in the report is what confirms an encryption change.
            .thenCompose(report -> replica.earlierWrites().settled().thenApply(all -> report));
  }

  @Override
  public void removed(long toldByMemberId) {
    LOGGER.log(
        System.Logger.Level.WARNING,
        "member " + Long.toHexString(toldByMemberId) + " reports that this member was removed");
    replica.wasRemoved();
  }
}
