package io.holdfast.driver.internal;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveRequest;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveResponse;
import io.holdfast.driver.internal.failover.FailoverPolicy.Choice;
import io.holdfast.driver.internal.failover.MemberEvent;
import io.holdfast.driver.internal.failover.RenewalSchedule;
import io.holdfast.driver.internal.observe.Answer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * One gRPC stream that carries the lease renewals of a connection if {@code batchRenewals} is set.
 * Leases with a TTL below ten seconds do not use it. It tries each renewal once: retries, failover
 * and authentication are left to {@link UnaryCall}.
 *
 * <p>Requests are sent on the timer's thread. This class holds no lock while it sends: gRPC holds
 * its own lock when it calls back, so the two locks could deadlock.
 */
final class RenewalStream {

  private static final Metadata.Key<String> DELAY_HEADER =
      Metadata.Key.of("holdfast-renewal-delay", Metadata.ASCII_STRING_MARSHALLER);
  private static final Duration TTL_MIN = Duration.ofSeconds(10);

  private final Caller caller;
  private volatile Optional<Call> current = Optional.empty();

  RenewalStream(Caller caller) {
    this.caller = caller;
  }

  /**
   * Returns whether a lease with this TTL is renewed on this shared gRPC stream. That requires
   * batched renewals to be enabled, and a TTL of at least {@link #TTL_MIN}.
   */
  boolean serves(Duration ttl) {
    return caller.settings().batchesRenewals() && ttl.compareTo(TTL_MIN) >= 0;
  }

  /**
   * Sends one keep-alive request for the lease with this ID, and returns its pending response.
   * Returns empty if the stream cannot be opened, because no member is usable or the authentication
   * token is not available. Call it only on the connection's timer thread.
   *
   * @param attemptTimeout the timeout of this attempt
   * @param timeout the timeout of the whole renewal, which also limits this attempt
   */
  Optional<Answer<LeaseKeepAliveResponse>> renew(
      long id, Duration attemptTimeout, Duration timeout) {
    current.filter(call -> !caller.endpoints().isPreferred(call.endpoint)).ifPresent(Call::leave);
    if (current.filter(call -> !call.ended).isEmpty()) {
      current = open();
    }
    Duration attempt = Collections.min(List.of(timeout, attemptTimeout));
    return current.map(call -> call.renew(id, attempt));
  }

  private Optional<Call> open() {
    Choice<Endpoint> choice = caller.endpoints().choose(System.nanoTime());
    CompletableFuture<Optional<String>> token = caller.token();
    boolean usable =
        choice.waitNanos() <= 0
            && !caller.endpoints().isExcluded(choice.member())
            && token.isDone()
            && !token.isCompletedExceptionally();
    return usable ? Optional.of(new Call(choice.member()).start(token.join())) : Optional.empty();
  }

  /** Ends the stream; the next renewal opens a new one. May be called on any thread. */
  void release() {
    current.ifPresent(Call::leave);
  }

  private final class Call extends ClientCall.Listener<LeaseKeepAliveResponse>
      implements Endpoint.MovableStream {
    private final Endpoint endpoint;
    private final ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call;
    private final Map<Long, Answer<LeaseKeepAliveResponse>> pending = new ConcurrentHashMap<>();
    private volatile boolean ended;

    Call(Endpoint endpoint) {
      this.endpoint = endpoint;
      this.call =
          endpoint.channel().newCall(LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
    }

    Call start(Optional<String> token) {
      Metadata headers = new Metadata();
      headers.put(
          DELAY_HEADER,
          Long.toString(TimeUnit.NANOSECONDS.toMillis(RenewalSchedule.BATCH_DELAY_NANOS)));
      token.ifPresent(text -> headers.put(Caller.TOKEN, text));
      endpoint.add(this);
      call.start(this, headers);
      call.request(1);
      return this;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The ignored future only cancels a request,
    // which cannot fail.
    Answer<LeaseKeepAliveResponse> renew(long id, Duration timeout) {
      Answer<LeaseKeepAliveResponse> answer = new Answer<>();
      pending.put(id, answer);
      long sinceNanos = System.nanoTime();
      try {
        Future<?> watchdog =
            caller
                .threads()
                .timer()
                .schedule(
                    () -> timedOut(sinceNanos, timeout), timeout.toNanos(), TimeUnit.NANOSECONDS);
        answer.whenComplete((response, failure) -> watchdog.cancel(false));
        call.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(id).build());
      } catch (RejectedExecutionException closed) {
        ended = true;
      }
      if (ended) {
        end(Status.CANCELLED);
      }
      return answer;
    }

    /**
     * Ends this stream because its member is no longer used, so that the renewals in progress are
     * retried at once.
     */
    @Override
    public void move() {
      leave();
    }

    private void timedOut(long sinceNanos, Duration timeout) {
      endpoint.timedOut(sinceNanos, timeout.toNanos(), true);
      end(Status.DEADLINE_EXCEEDED);
      call.cancel("timed out", null);
    }

    /**
     * Ends the call, and cancels it on the timer thread, because only the sending thread may do
     * that.
     */
    void leave() {
      end(Status.CANCELLED);
      try {
        caller.threads().timer().execute(() -> call.cancel("no longer needed", null));
      } catch (RejectedExecutionException closed) {
        // The timer rejects tasks when the connection is closing. That cancels all calls anyway.
      }
    }

    @Override
    public void onMessage(LeaseKeepAliveResponse response) {
      endpoint.report(MemberEvent.RENEWED);
      call.request(1);
      Answer<LeaseKeepAliveResponse> answer = pending.remove(response.getID());
      if (answer != null) {
        answer.complete(response, endpoint.name());
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (!ended && Failure.of(status).next() == Failure.Next.ELSEWHERE) {
        endpoint.report(MemberEvent.FAILED);
      }
      end(status);
    }

    private void end(Status status) {
      endpoint.remove(this);
      ended = true;
      for (Long id : List.copyOf(pending.keySet())) {
        Answer<LeaseKeepAliveResponse> answer = pending.remove(id);
        if (answer != null) {
          answer.completeExceptionally(Caller.failure(status, endpoint.name()));
        }
      }
    }
  }
}
