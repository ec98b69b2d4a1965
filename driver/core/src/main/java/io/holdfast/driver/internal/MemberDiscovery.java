package io.holdfast.driver.internal;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.MemberListRequest;
import io.holdfast.api.etcdserverpb.StatusRequest;
import io.holdfast.api.etcdserverpb.StatusResponse;
import io.holdfast.driver.internal.failover.Backoff;
import io.holdfast.driver.internal.failover.FailoverPolicy.Choice;
import io.holdfast.driver.internal.failover.MemberEvent;
import io.holdfast.driver.internal.settings.HostAndPort;
import io.holdfast.driver.internal.settings.MemberAddresses;
import io.holdfast.driver.internal.settings.MemberRole;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.settings.SrvLookup;
import io.holdfast.driver.internal.settings.TargetServerType;
import io.holdfast.driver.internal.thread.DriverThreads;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Discovers the store's endpoints from DNS, and its members and leader from the cluster. A refresh
 * starts at the first request, when a member starts failing, and periodically while there are
 * requests. It runs in the background; no request waits for it.
 */
final class MemberDiscovery {
  private static final System.Logger LOG = System.getLogger(MemberDiscovery.class.getName());

  /**
   * The first pause between refreshes of the member list after a failure. Later pauses are longer,
   * because a leader election may take several attempts.
   */
  private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long PAUSE_MAX_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int SETTLED = 16;

  /**
   * The longest pause between refreshes of the member list if {@code stickyHost} is set, so that
   * the connection uses only one member. It is longer than usual, because thousands of application
   * instances may have such a connection.
   */
  private static final long STICKY_PAUSE_MAX_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Caller caller;
  private final SrvLookup names;
  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile long dueNanos = System.nanoTime();
  private long endedNanos = dueNanos - PAUSE_MIN_NANOS;
  private boolean disturbed;
  private volatile String trouble = "";
  private int inVain;

  MemberDiscovery(Caller caller, SrvLookup names) {
    this.caller = caller;
    this.names = names;
  }

  static boolean isNeeded(Settings settings) {
    return settings.service().isPresent()
        || settings.followMembers()
        || settings.targetServerType() != TargetServerType.ANY;
  }

  /** Returns the reason why the DNS lookup failed, if it did. */
  Optional<String> trouble() {
    return Optional.of(trouble).filter(text -> !text.isEmpty());
  }

  /** Called for each request; starts a refresh of the endpoints and members if one is due. */
  void used(long nowNanos) {
    if (nowNanos - dueNanos >= 0 && !caller.isClosed() && busy.compareAndSet(false, true)) {
      begin();
    }
  }

  /**
   * Called when a member starts failing; schedules an early refresh, because the leader may change.
   */
  synchronized void disturbed() {
    disturbed = true;
    long soonNanos = endedNanos + PAUSE_MIN_NANOS;
    if (soonNanos - dueNanos < 0) {
      dueNanos = soonNanos;
    }
  }

  private synchronized void ended(boolean settled) {
    inVain = disturbed ? 0 : settled ? SETTLED : Math.min(inVain + 1, SETTLED);
    disturbed = false;
    endedNanos = System.nanoTime();
    Settings settings = caller.settings();
    boolean rarely =
        settings.isSticky()
            && settings.service().isEmpty()
            && settings.targetServerType() == TargetServerType.ANY;
    dueNanos =
        endedNanos
            + new Backoff(PAUSE_MIN_NANOS, rarely ? STICKY_PAUSE_MAX_NANOS : PAUSE_MAX_NANOS)
                .after(inVain, ThreadLocalRandom.current());
    busy.set(false);
  }

  private void begin() {
    synchronized (this) {
      disturbed = false;
    }
    CompletableFuture.supplyAsync(this::lookUp, caller.threads().transport())
        .thenCompose(found -> found ? askStore() : CompletableFuture.completedFuture(false))
        .whenComplete((settled, failure) -> ended(failure == null && settled));
  }

  /** Looks up the endpoints in DNS, which blocks. Returns whether any endpoint is known. */
  private boolean lookUp() {
    Optional<String> service = caller.settings().service();
    if (service.isEmpty()) {
      return true;
    }
    try {
      caller.endpoints().given(names.find(service.get(), caller.settings().provenDomain()));
      trouble = "";
      return true;
    } catch (IOException unusable) {
      String reason = unusable.getMessage();
      boolean unknown = caller.endpoints().size() == 0;
      if (!reason.equals(trouble)) {
        trouble = reason;
        LOG.log(
            System.Logger.Level.WARNING,
            (unknown ? "no endpoint of the store is known: " : "keeping the previous endpoints: ")
                + reason);
      }
      return !unknown;
    }
  }

  private CompletableFuture<Boolean> askStore() {
    return caller
        .token()
        .exceptionally(refused -> Optional.empty())
        .thenCompose(
            token ->
                askForMembers(token, caller.endpoints().size())
                    .thenCompose(
                        listed -> askAll(token).thenApply(asked -> listed && isLeaderKnown())));
  }

  /**
   * Requests the cluster's member list from one member after another, and updates the endpoints
   * with the first response. Completes with false if no attempt succeeds. Completes with true at
   * once if the connection property {@code followMembers} is off.
   *
   * @param token the authentication token, if any
   * @param tries the maximum number of attempts
   */
  private CompletableFuture<Boolean> askForMembers(Optional<String> token, int tries) {
    if (!caller.settings().followMembers()) {
      return CompletableFuture.completedFuture(true);
    }
    Choice<Endpoint> choice = caller.endpoints().choose(System.nanoTime());
    if (tries == 0 || choice.waitNanos() > 0) {
      return CompletableFuture.completedFuture(false);
    }
    // Request a linearizable list, where supported: a partitioned member has an outdated one.
    return ask(
            choice.member(),
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.newBuilder().setLinearizable(true).build(),
            token)
        .handle(
            (answer, failure) -> {
              if (failure != null) {
                return askForMembers(token, tries - 1);
              }
              Clusters clusters = caller.endpoints().clusters();
              if (!clusters.admit(choice.member(), answer.getHeader().getClusterId())) {
                return askForMembers(token, tries - 1);
              }
              Set<HostAndPort> members =
                  MemberAddresses.usable(answer.getMembersList(), caller.settings());
              clusters.addOwn(members);
              caller.endpoints().members(members);
              return CompletableFuture.completedFuture(true);
            })
        .thenCompose(Function.identity());
  }

  /**
   * Returns whether the connection knows the leader, or does not need to because it may use any
   * member. The leader is known if exactly one member claims that role: a partitioned former leader
   * may briefly claim it too.
   */
  private boolean isLeaderKnown() {
    return caller.settings().targetServerType() == TargetServerType.ANY
        || caller.endpoints().all().stream()
                .filter(each -> each.role() == MemberRole.LEADER)
                .count()
            == 1;
  }

  private CompletableFuture<Void> askAll(Optional<String> token) {
    long nowNanos = System.nanoTime();
    return CompletableFuture.allOf(
        caller.endpoints().all().stream()
            .map(endpoint -> askRole(endpoint, token, nowNanos))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> askRole(
      Endpoint endpoint, Optional<String> token, long nowNanos) {
    boolean isAnybodyGood = caller.settings().targetServerType() == TargetServerType.ANY;
    // With the property stickyHost, the client connects to only one member. If any member will do,
    // skip the status request for an endpoint that the connection URL lists, because the request
    // would open another connection.
    boolean trusted =
        caller.settings().isSticky() && caller.settings().endpoints().contains(endpoint.address());
    if (isAnybodyGood
        && (trusted || endpoint.hasAnswered() || !caller.settings().followMembers())) {
      return CompletableFuture.completedFuture(null);
    }
    if (caller.policy().waitNanos(endpoint, nowNanos) > 0) {
      // Forget the role of a failing member: if it was the leader, it is about to be replaced.
      endpoint.learnt(MemberRole.UNKNOWN);
      return CompletableFuture.completedFuture(null);
    }
    return ask(
            endpoint, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), token)
        .handle(
            (answer, failure) -> {
              // An endpoint that rejects the status request may be a proxy, so it stays usable with
              // an unknown role.
              endpoint.learnt(failure == null ? role(answer) : MemberRole.UNKNOWN);
              return null;
            });
  }

  private static MemberRole role(StatusResponse status) {
    if (status.getIsLearner()) {
      return MemberRole.LEARNER;
    }
    return status.getLeader() != 0 && status.getLeader() == status.getHeader().getMemberId()
        ? MemberRole.LEADER
        : MemberRole.FOLLOWER;
  }

  /**
   * Sends one request to one member without retries, and records the outcome in the member's
   * health.
   */
  private <Q, A> CompletableFuture<A> ask(
      Endpoint endpoint, MethodDescriptor<Q, A> method, Q request, Optional<String> token) {
    long beganNanos = System.nanoTime();
    long timeoutNanos = caller.policy().timeouts().firstResponseNanos();
    return send(endpoint, method, request, token, timeoutNanos)
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                endpoint.answered();
                endpoint.report(MemberEvent.RESPONDED);
              } else if (Failure.of(Status.fromThrowable(failure)) == Failure.ANY_LATE) {
                endpoint.timedOut(beganNanos, timeoutNanos, false);
              } else {
                failed(endpoint, token, Status.fromThrowable(failure));
              }
            });
  }

  /** Sends one request to one member, without updating the member's health. */
  static <Q, A> CompletableFuture<A> send(
      Endpoint endpoint,
      MethodDescriptor<Q, A> method,
      Q request,
      Optional<String> token,
      long timeoutNanos) {
    Metadata headers = new Metadata();
    token.ifPresent(text -> headers.put(Caller.TOKEN, text));
    Answer<A> answer = new Answer<>(endpoint.threads());
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
    Runnable start =
        () -> {
          ClientCall<Q, A> call = endpoint.channel().newCall(method, options);
          call.start(answer, headers);
          call.request(2);
          call.sendMessage(request);
          call.halfClose();
        };
    endpoint.threads().outsideTransport(start);
    return answer.result;
  }

  private void failed(Endpoint endpoint, Optional<String> token, Status status) {
    switch (Failure.of(status).next(token.isPresent())) {
      case ELSEWHERE -> endpoint.report(MemberEvent.FAILED);
      case SIGNED_IN -> caller.forgetToken(token);
      // The member is responsive; it only rejected this request.
      default -> endpoint.answered();
    }
  }

  private static final class Answer<A> extends ClientCall.Listener<A> {
    private final CompletableFuture<A> result = new CompletableFuture<>();
    private final DriverThreads threads;
    private A message;

    Answer(DriverThreads threads) {
      this.threads = threads;
    }

    @Override
    public void onMessage(A received) {
      message = received;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      // A new list of members, or a timeout, closes channels.
      threads.outsideTransport(() -> ended(status));
    }

    private void ended(Status status) {
      if (status.isOk() && message != null) {
        result.complete(message);
      } else {
        result.completeExceptionally(status.asRuntimeException());
      }
    }
  }
}
