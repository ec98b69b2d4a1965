package io.holdfast.server.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.holdfast.api.etcdserverpb.AlarmRequest;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.holdfastpb.RolesGrpc;
import io.holdfast.api.v3electionpb.ElectionGrpc;
import io.holdfast.server.error.EtcdError;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses on a learner what etcd refuses there: everything but its status, its snapshot, and ranges
 * that may be stale. A learner may be far behind, and its clients should go to a voter.
 *
 * <p>A read-only member also serves watches, all reads, signing in and its own upkeep. It refuses
 * the rest with the same error, on which clients turn to another member.
 */
final class LearnerGate implements ServerInterceptor {
  private static final Set<String> ALLOWED =
      Set.of(
          MaintenanceGrpc.getStatusMethod().getFullMethodName(),
          MaintenanceGrpc.getSnapshotMethod().getFullMethodName());
  private static final String RANGE = KVGrpc.getRangeMethod().getFullMethodName();

  private static final String TXN = KVGrpc.getTxnMethod().getFullMethodName();
  private static final String ALARM = MaintenanceGrpc.getAlarmMethod().getFullMethodName();
  private static final Set<String> ALLOWED_WHEN_READ_ONLY =
      Stream.of(
              KVGrpc.getRangeMethod(),
              KVGrpc.getRangeStreamMethod(),
              WatchGrpc.getWatchMethod(),
              LeaseGrpc.getLeaseTimeToLiveMethod(),
              LeaseGrpc.getLeaseLeasesMethod(),
              ElectionGrpc.getLeaderMethod(),
              ElectionGrpc.getObserveMethod(),
              ClusterGrpc.getMemberListMethod(),
              AuthGrpc.getAuthenticateMethod(),
              AuthGrpc.getAuthStatusMethod(),
              AuthGrpc.getUserGetMethod(),
              AuthGrpc.getRoleGetMethod(),
              RolesGrpc.getGetMethod(),
              MaintenanceGrpc.getHashMethod(),
              MaintenanceGrpc.getHashKVMethod(),
              MaintenanceGrpc.getDefragmentMethod())
          .map(MethodDescriptor::getFullMethodName)
          .collect(Collectors.toUnmodifiableSet());
  private static final Set<String> FEATURE_READS = Rpc.namesWith(Rpc.Trait.READ_ONLY);

  private final BooleanSupplier learner;
  private final BooleanSupplier readOnly;

  /**
   * @param learner whether this member is one now; asked at every call
   * @param readOnly whether it is one that serves
   */
  LearnerGate(BooleanSupplier learner, BooleanSupplier readOnly) {
    this.readOnly = readOnly;
    this.learner = learner;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!learner.getAsBoolean()) {
      return next.startCall(call, headers);
    }
    String method = call.getMethodDescriptor().getFullMethodName();
    boolean serves = readOnly.getAsBoolean();
    if (ALLOWED.contains(method)
        || (serves
            && (ALLOWED_WHEN_READ_ONLY.contains(method) || FEATURE_READS.contains(method)))) {
      return next.startCall(call, headers);
    }
    if (method.equals(RANGE) || (serves && (method.equals(TXN) || method.equals(ALARM)))) {
      return new RequestFilter<>(next.startCall(call, headers), call);
    }
    refuse(call);
    return new ServerCall.Listener<>() {};
  }

  private static void refuse(ServerCall<?, ?> call) {
    call.close(Failures.status(EtcdError.NOT_SUPPORTED_FOR_LEARNER), new Metadata());
  }

  private static boolean mayPass(Object request) {
    if (request instanceof RangeRequest range) {
      return range.getSerializable();
    }
    if (request instanceof TxnRequest txn) {
      return onlyReads(txn);
    }

    return request instanceof AlarmRequest alarm
        && alarm.getAction() == AlarmRequest.AlarmAction.GET;
  }

  private static boolean onlyReads(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .allMatch(
            step ->
                step.hasRequestRange()
                    || (step.hasRequestTxn() && onlyReads(step.getRequestTxn())));
  }

  /** For calls whose request decides. */
  private static final class RequestFilter<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;
    private boolean refused;

    RequestFilter(ServerCall.Listener<Q> listener, ServerCall<Q, ?> call) {
      super(listener);
      this.call = call;
    }

    @Override
    public void onMessage(Q message) {
      if (!mayPass(message)) {
        refused = true;
        refuse(call);
      } else {
        super.onMessage(message);
      }
    }

    @Override
    public void onHalfClose() {
      if (!refused) {
        super.onHalfClose();
      }
    }
  }
}
