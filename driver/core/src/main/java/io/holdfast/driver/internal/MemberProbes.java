package io.holdfast.driver.internal;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.MemberListRequest;
import io.holdfast.api.etcdserverpb.StatusRequest;
import io.holdfast.driver.internal.failover.FailoverPolicy;
import io.holdfast.driver.internal.settings.MemberAddresses;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Sends the requests by which the failover policy tests a member. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // The futures can be ignored, because their callbacks
// handle both success and failure.
final class MemberProbes {
  private static final System.Logger LOG = System.getLogger(MemberProbes.class.getName());

  /**
   * The standard gRPC health check method, which needs neither authentication nor a quorum. Any
   * response shows that the member is alive, so its content is ignored. {@code StatusRequest}, an
   * empty message, stands in for both the request and the response type.
   */
  private static final MethodDescriptor<StatusRequest, StatusRequest> HEALTH_CHECK =
      MaintenanceGrpc.getStatusMethod().toBuilder(
              MaintenanceGrpc.getStatusMethod().getRequestMarshaller(),
              MaintenanceGrpc.getStatusMethod().getRequestMarshaller())
          .setFullMethodName("grpc.health.v1.Health/Check")
          .build();

  private final Caller caller;
  private final FailoverPolicy<Endpoint> policy;
  private final Set<Endpoint> monitored = new HashSet<>();
  private final AtomicBoolean askedForAddresses = new AtomicBoolean();

  MemberProbes(Caller caller, FailoverPolicy<Endpoint> policy) {
    this.caller = caller;
    this.policy = policy;
  }

  /**
   * Starts sending health checks to a member whenever it has been silent for a while. The checks
   * continue as long as a lock or an election has a watch on that member, or the member is
   * considered unresponsive.
   */
  synchronized void monitor(Endpoint endpoint) {
    if (monitored.add(endpoint)) {
      after(policy.timeouts().attemptNanos(), () -> check(endpoint));
    }
  }

  private synchronized boolean staysMonitored(Endpoint endpoint) {
    if (!endpoint.hasUrgentStreams() && !policy.needsRecheck(endpoint, System.nanoTime())) {
      monitored.remove(endpoint);
    }
    return monitored.contains(endpoint);
  }

  private void check(Endpoint endpoint) {
    if (!staysMonitored(endpoint)) {
      return;
    }
    long beganNanos = System.nanoTime();
    long dueNanos = policy.probeDueNanos(endpoint, beganNanos);
    if (dueNanos > 0) {
      after(dueNanos, () -> check(endpoint));
      return;
    }
    long timeoutNanos = policy.timeouts().attemptNanos();
    MemberDiscovery.send(
            endpoint,
            HEALTH_CHECK,
            StatusRequest.getDefaultInstance(),
            Optional.empty(),
            timeoutNanos)
        .whenComplete(
            (response, failure) -> {
              if (failure != null
                  && Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED
                  && endpoint.timedOut(beganNanos, timeoutNanos, false)
                      == FailoverPolicy.Verdict.SILENT) {
                endpoint.moveUrgentStreams();
              }
              after(timeoutNanos, () -> check(endpoint));
            });
  }

  /**
   * Periodically checks whether the connection has failed over from the member that it prefers, and
   * if so tries to move it back. The checks continue until the connection is closed.
   */
  void rebalanceEvery(long periodNanos) {
    after(
        policy.rebalancePauseNanos(periodNanos),
        () -> {
          rebalanceEvery(periodNanos);
          policy
              .rebalanceTarget(periodNanos, System.nanoTime())
              .ifPresent(target -> moveIfItServes(target, true));
        });
  }

  /**
   * Sends a linearizable test request to the member {@code target}, and switches the connection to
   * that member if the request succeeds. The current member stays in use until then.
   *
   * @param maySignIn whether to authenticate again and retry once if the token is rejected
   */
  private void moveIfItServes(Endpoint target, boolean maySignIn) {
    CompletableFuture<Optional<String>> token = caller.token();
    MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
    long timeoutNanos = policy.timeouts().firstResponseNanos();
    token
        .thenCompose(
            known ->
                MemberDiscovery.send(
                    target, ClusterGrpc.getMemberListMethod(), request, known, timeoutNanos))
        .whenComplete(
            (response, failure) -> {
              if (failure == null) {
                move(target, response.getHeader().getClusterId());
              } else if (maySignIn
                  && !token.isCompletedExceptionally()
                  && Failure.of(Status.fromThrowable(failure)).next() == Failure.Next.SIGNED_IN) {
                caller.forgetToken(token.join());
                moveIfItServes(target, false);
              } else {
                LOG.log(System.Logger.Level.DEBUG, "cannot return to " + target.name(), failure);
              }
            });
  }

  private void move(Endpoint target, long clusterId) {
    if (caller.endpoints().clusters().admit(target, clusterId)
        && caller.endpoints().isPreferred(target)) {
      policy.rebalance(target, System.nanoTime()).forEach(Endpoint::moveStreams);
    }
  }

  /**
   * Asks once for the addresses of the cluster's members, so that a restored cluster is recognized
   * also at an endpoint that the connection has not used yet. {@link MemberDiscovery} does so if
   * members are followed.
   */
  void learnAddresses(Endpoint member, Optional<String> token) {
    if (caller.settings().followMembers() || askedForAddresses.getAndSet(true)) {
      return;
    }
    MemberDiscovery.send(
            member,
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.getDefaultInstance(),
            token,
            policy.timeouts().firstResponseNanos())
        .whenComplete(
            (response, failure) -> {
              if (failure == null) {
                caller
                    .endpoints()
                    .clusters()
                    .addOwn(MemberAddresses.usable(response.getMembersList(), caller.settings()));
              } else {
                LOG.log(System.Logger.Level.DEBUG, "cannot list the members", failure);
              }
            });
  }

  private void after(long nanos, Runnable step) {
    try {
      caller.threads().timer().schedule(step, nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      LOG.log(System.Logger.Level.TRACE, "the probes end with their connection", closed);
    }
  }
}
