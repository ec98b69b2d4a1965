package io.holdfast.driver.internal;

import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.MemberAddRequest;
import io.holdfast.api.etcdserverpb.MemberListRequest;
import io.holdfast.api.etcdserverpb.MemberPromoteRequest;
import io.holdfast.api.etcdserverpb.MemberRemoveRequest;
import io.holdfast.api.etcdserverpb.MemberUpdateRequest;
import io.holdfast.api.etcdserverpb.MoveLeaderRequest;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Member;
import io.holdfast.driver.admin.Members;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/** Implements {@link Members} with gRPC calls to the store. */
final class StoreMembers implements Members {
  private final AdministrativeCalls calls;

  StoreMembers(AdministrativeCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<Member> list() {
    MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
    return calls
        .read("members.list", ClusterGrpc.getMemberListMethod(), request)
        .getMembersList()
        .stream()
        .map(StoreMembers::member)
        .sorted(Comparator.comparing(Member::id, Long::compareUnsigned))
        .toList();
  }

  @Override
  public Member add(List<String> peerUrls) {
    return add(peerUrls, false);
  }

  @Override
  public Member addLearner(List<String> peerUrls) {
    return add(peerUrls, true);
  }

  private Member add(List<String> peerUrls, boolean learner) {
    MemberAddRequest request =
        MemberAddRequest.newBuilder()
            .addAllPeerURLs(checked(peerUrls))
            .setIsLearner(learner)
            .build();
    return member(
        guarded(
                () ->
                    calls.change(
                        learner ? "members.addLearner" : "members.add",
                        ClusterGrpc.getMemberAddMethod(),
                        request))
            .getMember());
  }

  @Override
  public void promote(long id) {
    MemberPromoteRequest request = MemberPromoteRequest.newBuilder().setID(id).build();
    guarded(() -> calls.change("members.promote", ClusterGrpc.getMemberPromoteMethod(), request));
  }

  @Override
  public void update(long id, List<String> peerUrls) {
    MemberUpdateRequest request =
        MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(checked(peerUrls)).build();
    guarded(() -> calls.change("members.update", ClusterGrpc.getMemberUpdateMethod(), request));
  }

  @Override
  public void remove(long id) {
    MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
    guarded(() -> calls.change("members.remove", ClusterGrpc.getMemberRemoveMethod(), request));
  }

  /**
   * Transfers leadership. Members other than the leader reject the call, so the next one is tried.
   */
  @Override
  public void moveLeader(long id) {
    calls.change(
        "members.moveLeader",
        MaintenanceGrpc.getMoveLeaderMethod(),
        MoveLeaderRequest.newBuilder().setTargetID(id).build());
  }

  /**
   * Runs a membership change, and reports an "unhealthy cluster" error as "nothing was changed".
   * For other writes, that error leaves the outcome unknown. For a membership change it does not,
   * because the leader checks the cluster's health before it proposes the change to Raft.
   */
  private static <A> A guarded(Supplier<A> change) {
    try {
      return change.get();
    } catch (HoldfastException refused) {
      if (refused.reason() != ErrorReason.UNHEALTHY_CLUSTER) {
        throw refused;
      }
      String message =
          Failure.UNHEALTHY.text()
              + ": a member is disconnected, or has been connected for less than 5 seconds;"
              + " nothing was changed";
      throw new HoldfastException(
          ErrorState.WRONG_STATE,
          refused.reason(),
          message,
          Failure.UNHEALTHY.summary(message),
          refused.status(),
          refused.endpoints(),
          0,
          false,
          refused);
    }
  }

  /** Rejects an empty list of peer URLs before any request is sent. */
  private static List<String> checked(List<String> urls) {
    if (urls.isEmpty()) {
      throw HoldfastException.invalidArgument(
          "a member needs a peer URL, such as http://10.0.0.4:2380");
    }
    return urls;
  }

  private static Member member(io.holdfast.api.etcdserverpb.Member member) {
    return new Member(
        member.getID(),
        member.getName(),
        member.getPeerURLsList(),
        member.getClientURLsList(),
        member.getIsLearner());
  }
}
