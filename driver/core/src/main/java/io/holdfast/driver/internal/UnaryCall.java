package io.holdfast.driver.internal;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.internal.failover.CallKind;
import io.holdfast.driver.internal.failover.FailoverPolicy;
import io.holdfast.driver.internal.failover.FailoverPolicy.Choice;
import io.holdfast.driver.internal.failover.MemberEvent;
import io.holdfast.driver.internal.observe.Answer;
import io.holdfast.driver.shared.internal.Failures;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One request until its answer, over as many attempts as its time allows.
 *
 * <p>Whether an attempt may be followed by another:
 *
 * <ul>
 *   <li>its headers never left for the wire, or the server refused it unexecuted: always;
 *   <li>it was sent and broke off, and executing it again does no harm: yes;
 *   <li>it was sent and broke off, and it is a write: never; the outcome is unknown.
 * </ul>
 *
 * <p>Which failure means what is in the table of {@link Failure}.
 *
 * <p>There is one attempt at a time. The {@link FailoverPolicy} chooses its member, its timeouts
 * and the pause before it.
 */
final class UnaryCall<Q, A> {
  private static final int SIGN_INS_MAX = 3;

  /** The part of a write's time that is too short for one more try after a refusal. */
  private static final int LAST_PART = 20;

  /** Signing in begins a little later than the request; when it fails, it tells the reason. */
  private static final long SIGN_IN_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Caller caller;
  private final MethodDescriptor<Q, A> method;
  private final List<Q> messages;
  private final CallKind kind;
  private final boolean withToken;
  private final long timeoutNanos;
  private final long deadlineNanos;
  private final Answer<A> result = new Answer<>();
  private final Map<String, String> tried = new LinkedHashMap<>();
  private final Set<String> slow = new HashSet<>();
  private final AtomicInteger timeouts = new AtomicInteger();
  private volatile Attempt current;
  private volatile Failure failure;
  private ErrorState refusal = ErrorState.CONNECTION_FAILED;
  private ErrorReason refusalReason = ErrorReason.OTHER;
  private long slowestRefusalNanos;
  private int signIns;
  private int outdatedTokens;
  private boolean waitedForToken;
  private int pauses;

  UnaryCall(
      Caller caller,
      MethodDescriptor<Q, A> method,
      List<Q> messages,
      CallKind kind,
      Duration timeout,
      boolean withToken) {
    this.caller = caller;
    this.method = method;
    this.messages = messages;
    this.kind = kind;
    this.withToken = withToken;
    this.timeoutNanos = timeout.toNanos();
    this.deadlineNanos = System.nanoTime() + timeoutNanos;
  }

  CompletableFuture<A> result() {
    return result;
  }

  /** What the latest attempt failed of; null if none did. */
  Failure failure() {
    return failure;
  }

  void start() {
    attempt();
  }

  /** Ends the request now; a write that was sent is told apart from one that was not. */
  void abort(HoldfastException reason) {
    Attempt attempt = current;
    boolean open = kind == CallKind.ONCE && attempt != null && attempt.sent;
    result.completeExceptionally(
        open
            ? new HoldfastException(
                reason.errorState(),
                reason.getMessage() + "; the write may or may not have been executed",
                reason.status(),
                List.of(attempt.endpoint.name()),
                0,
                true,
                reason)
            : reason);
    if (attempt != null) {
      attempt.cancel("aborted by the client");
    }
  }

  private void attempt() {
    if (result.isDone()) {
      return;
    }
    long nowNanos = System.nanoTime();
    Choice<Endpoint> choice = caller.endpoints().choose(nowNanos);
    if (nowNanos + choice.waitNanos() - deadlineNanos >= 0) {
      // Even a pause that outlasts the deadline is waited for until then: others may recover.
      waitOrGiveUp(nowNanos);
    } else if (choice.waitNanos() > 0) {
      later(choice.waitNanos());
    } else if (caller.endpoints().isExcluded(choice.member())) {
      tried.put(
          choice.member().name(), "it is the leader, which targetServerType=follower excludes");
      later(pauseNanos());
    } else if (withToken) {
      signIn(choice.member());
    } else {
      send(choice.member(), Optional.empty());
    }
  }

  /** Whoever gives the password may take longer than this request has. */
  private void signIn(Endpoint endpoint) {
    CompletableFuture<Optional<String>> token = caller.token();
    waitedForToken = !token.isDone();
    if (waitedForToken) {
      Future<?> patience =
          schedule(this::signInTimedOut, deadlineNanos - System.nanoTime() + SIGN_IN_GRACE_NANOS);
      token.whenComplete((done, failure) -> patience.cancel(false));
    }
    token.whenComplete((found, failure) -> withToken(endpoint, found, failure));
  }

  private void signInTimedOut() {
    result.completeExceptionally(
        new HoldfastException(
            ErrorState.TIMED_OUT,
            "authentication did not finish within the request timeout of "
                + TimeUnit.NANOSECONDS.toMillis(timeoutNanos)
                + " ms"));
  }

  private Future<?> schedule(Runnable task, long nanos) {
    try {
      return caller.threads().timer().schedule(task, nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      return CompletableFuture.completedFuture(null);
    }
  }

  private void withToken(Endpoint endpoint, Optional<String> token, Throwable failure) {
    if (failure == null) {
      send(caller.endpoints().afterSignIn(endpoint), token);
    } else {
      Throwable cause = Failures.cause(failure);
      result.completeExceptionally(cause);
    }
  }

  private void send(Endpoint endpoint, Optional<String> token) {
    long remainingNanos = deadlineNanos - System.nanoTime();
    // So far it is certain that a refused write did not happen. A try without the time for an
    // answer
    // would end that.
    boolean tooLate =
        refusal != ErrorState.CONNECTION_FAILED
            && kind == CallKind.ONCE
            && remainingNanos < Math.max(timeoutNanos / LAST_PART, 2 * slowestRefusalNanos);
    if (remainingNanos <= 0 && waitedForToken) {
      signInTimedOut();
    } else if (remainingNanos <= 0 || tooLate) {
      giveUp();
    } else if (kind == CallKind.ONCE && caller.endpoints().clusters().isForeign(endpoint)) {
      // Reads are still sent, because their responses show when that has changed.
      tried.put(endpoint.name(), Clusters.FOREIGN.getDescription());
      endpoint.report(MemberEvent.FAILED);
      later(pauseNanos());
    } else if (!result.isDone()) {
      caller.threads().outsideTransport(() -> new Attempt(endpoint, token).begin(remainingNanos));
    }
  }

  private void waitOrGiveUp(long nowNanos) {
    long remainingNanos = deadlineNanos - nowNanos;
    if (remainingNanos <= 0) {
      giveUp();
    } else {
      later(remainingNanos);
    }
  }

  private void later(long nanos) {
    long pauseNanos = Math.min(nanos, Math.max(0, deadlineNanos - System.nanoTime()));
    try {
      caller.threads().timer().schedule(this::attempt, pauseNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      result.completeExceptionally(Caller.connectionClosed());
    }
  }

  private void giveUp() {
    List<String> reasons = new ArrayList<>();
    List<String> names = tried.isEmpty() ? caller.endpoints().names() : List.copyOf(tried.keySet());
    tried.forEach((endpoint, reason) -> reasons.add(endpoint + ": " + reason));
    if (tried.isEmpty()) {
      caller.endpoints().trouble().ifPresent(reasons::add);
    }
    String message =
        "no endpoint served the request within "
            + TimeUnit.NANOSECONDS.toMillis(timeoutNanos)
            + " ms; tried "
            + (reasons.isEmpty() ? String.join(", ", names) : String.join("; ", reasons));
    result.completeExceptionally(
        new HoldfastException(
            refusal,
            slow.isEmpty() ? refusalReason : ErrorReason.SLOW_RESPONSE,
            message,
            message,
            Status.Code.UNAVAILABLE.name(),
            names,
            0,
            false,
            null));
  }

  private void failed(Attempt attempt, Status status) {
    Failure meaning = Failure.of(status);
    failure = meaning;
    remember(attempt, status, meaning);
    boolean unexecuted =
        !attempt.sent || attempt.isRefusal() && meaning.executed() == Failure.Executed.NO;
    Failure.Next next =
        attempt.abandonedBecause == null
            ? meaning.next(attempt.token.isPresent())
            : Failure.Next.ELSEWHERE;
    if (next == Failure.Next.ELSEWHERE && attempt.abandonedBecause == null) {
      attempt.endpoint.report(MemberEvent.FAILED);
    }
    boolean late = status.getCode() == Status.Code.DEADLINE_EXCEEDED;

    if (late || attempt.abandonedBecause != null) {
      caller.probes().monitor(attempt.endpoint);
    }
    if (unexecuted && late) {
      giveUp();
    } else if (!unexecuted && kind == CallKind.ONCE) {
      fail(status, true);
    } else {
      goOn(attempt, status, next);
    }
  }

  private void goOn(Attempt attempt, Status status, Failure.Next next) {
    switch (next) {
      case ELSEWHERE -> attempt();
      case LATER -> later(pauseNanos());
      case SIGNED_IN -> {
        if (withToken && failure == Failure.TOKEN_OLD && caller.settings().authenticates()) {
          // Any change of a user or role outdates a signed token. A wrong password fails the
          // sign-in itself, so this can go on until the deadline.
          caller.forgetToken(attempt.token);
          later(++outdatedTokens % SIGN_INS_MAX == 0 ? pauseNanos() : 0);
        } else if (!withToken || signIns == SIGN_INS_MAX) {
          fail(status, false);
        } else {
          caller.forgetToken(attempt.token);
          // Members learn of users and tokens one after the other.
          later(signIns++ == 0 ? 0 : pauseNanos());
        }
      }
      case NEVER, WITHOUT_USER -> fail(status, false);
    }
  }

  private void fail(Status status, boolean outcomeUnknown) {
    result.completeExceptionally(Errors.of(status, List.copyOf(tried.keySet()), outcomeUnknown));
  }

  private long pauseNanos() {
    return caller.policy().pauseNanos(pauses++);
  }

  /** That our own deadline passed says less than what the endpoint told before ("refused"). */
  private void remember(Attempt attempt, Status status, Failure meaning) {
    String name = attempt.endpoint.name();
    if (status.getCode() != Status.Code.DEADLINE_EXCEEDED || !tried.containsKey(name)) {
      tried.put(name, Errors.describe(status));
      if (attempt.abandonedBecause != null || Errors.reason(status) == ErrorReason.SLOW_RESPONSE) {
        slow.add(name);
      } else {
        slow.remove(name);
      }
    }
    if (meaning == Failure.TOO_MANY_CONNECTIONS) {
      refusalReason = meaning.reason();
    }
    if (attempt.sent && !meaning.text().isEmpty()) {
      refusal = meaning.state();
      slowestRefusalNanos = Math.max(slowestRefusalNanos, System.nanoTime() - attempt.sentNanos);
    }
  }

  /** One try at one endpoint. Its callbacks come one after the other. */
  private final class Attempt extends ClientCall.Listener<A> {
    private final Endpoint endpoint;
    private final Optional<String> token;
    private final long beginNanos = System.nanoTime();

    private final long guaranteedNanos = caller.policy().guaranteedNanos(kind);
    private final long connectNanos = caller.policy().connectNanos(kind, timeoutNanos);
    private final long attemptNanos =
        caller.policy().attemptNanos(kind, timeoutNanos, timeouts.get());

    private ClientCall<Q, A> call;

    private volatile boolean sent;

    private long sentNanos;
    private boolean answering;
    private volatile boolean told;
    private volatile String abandonedBecause;
    private final AtomicBoolean connecting = new AtomicBoolean(true);
    private volatile Future<?> watchdog;
    private A answer;

    Attempt(Endpoint endpoint, Optional<String> token) {
      this.endpoint = endpoint;
      this.token = token;
    }

    /**
     * Sends at once where a connection stands. Elsewhere it connects first: a request that waited
     * inside the transport could leave in the moment in which it is given up.
     */
    void begin(long remainingNanos) {
      current = this;
      ManagedChannel channel = endpoint.channel();
      if ((connectNanos >= remainingNanos && guaranteedNanos == 0)
          || channel.getState(false) == ConnectivityState.READY) {
        send(channel);
      } else {
        watchdog = schedule(this::leaveUnconnected, Math.min(connectNanos, remainingNanos));
        sendOnceConnected(channel);
      }
    }

    /** Sends when the connection stands, or when it failed: the transport then says of what. */
    private void sendOnceConnected(ManagedChannel channel) {
      ConnectivityState state = channel.getState(true);
      if (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
        channel.notifyWhenStateChanged(
            state, () -> caller.threads().outsideTransport(() -> sendOnceConnected(channel)));
      } else if (connecting.compareAndSet(true, false)) {
        watchdog.cancel(false);
        send(channel);
      }
    }

    private void leaveUnconnected() {
      if (!connecting.compareAndSet(true, false) || result.isDone()) {
        return;
      }
      if (endpoint.timedOut(beginNanos, connectNanos, false) == FailoverPolicy.Verdict.BUSY
          && deadlineNanos - System.nanoTime() > connectNanos) {
        new Attempt(endpoint, token).begin(deadlineNanos - System.nanoTime());
      } else {
        abandonedBecause = "connection timed out";
        failed(this, Status.CANCELLED.withDescription(abandonedBecause));
      }
    }

    private void send(ManagedChannel channel) {
      if (result.isDone()) {
        return;
      }

      sentNanos = System.nanoTime();
      long remainingNanos = deadlineNanos - System.nanoTime();
      if (guaranteedNanos > 0 && channel.getState(false) == ConnectivityState.READY) {
        remainingNanos = Math.max(remainingNanos, guaranteedNanos);
      } else if (attemptNanos < remainingNanos) {
        watchdog = schedule(this::timeOut, attemptNanos);
      }
      CallOptions options =
          CallOptions.DEFAULT
              .withDeadlineAfter(remainingNanos, TimeUnit.NANOSECONDS)
              .withStreamTracerFactory(new SentTracer());
      Metadata headers = new Metadata();
      token.ifPresent(text -> headers.put(Caller.TOKEN, text));
      if (caller.settings().overridesSchema()) {
        headers.put(Caller.OVERRIDE_SCHEMA, "true");
      }
      if (caller.settings().isEmergency()) {
        headers.put(Caller.EMERGENCY, "true");
      }
      if (!caller.settings().message().isEmpty()) {
        headers.put(Caller.MESSAGE, caller.settings().message().getBytes(StandardCharsets.UTF_8));
      }
      // A call must not be cancelled by another thread while it is being started.
      synchronized (this) {
        call = channel.newCall(method, options);
        call.start(this, headers);
        call.request(2);
        messages.forEach(call::sendMessage);
        call.halfClose();
      }
      if (result.isDone()) {
        cancel("aborted by the client");
      }
    }

    /** Called before the start it does nothing; the start then looks whether it is still wanted. */
    synchronized void cancel(String reason) {
      if (call != null) {
        call.cancel(reason, null);
      }
    }

    private void timeOut() {
      timeouts.incrementAndGet();
      abandon("timed out");
    }

    /**
     * Whether the server says that it failed. What fails here at reading an answer is no refusal,
     * whatever it is called. With TLS, etcd begins each refusal as it begins an answer.
     */
    private boolean isRefusal() {
      return answer == null && (told || !answering);
    }

    private void abandon(String reason) {
      abandonedBecause = reason;
      cancel(reason);
    }

    @Override
    public void onHeaders(Metadata headers) {
      answering = true;
      caller.logNote(headers);
    }

    @Override
    public void onMessage(A message) {
      answer = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (watchdog != null) {
        watchdog.cancel(false);
      }
      if (abandonedBecause != null || status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
        // A timeout may replace the endpoint's channel.
        caller.threads().outsideTransport(() -> ended(status));
      } else {
        ended(status);
      }
    }

    private void ended(Status status) {
      if (status.isOk() && answer != null) {
        if (isOfAnotherCluster()) {
          failed(this, Clusters.FOREIGN);
          return;
        }
        endpoint.report(MemberEvent.SERVED);
      } else if (answering || told) {
        endpoint.report(MemberEvent.RESPONDED);
      }
      if (abandonedBecause != null && !status.isOk()) {
        endpoint.timedOut(beginNanos, attemptNanos, false);
      } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
        endpoint.timedOut(beginNanos, timeoutNanos, true);
      }
      if (result.isDone()) {
        return;
      }
      if (status.isOk() && answer != null) {

        result.complete(answer, endpoint.name());
      } else if (status.isOk()) {
        failed(
            this, Status.INTERNAL.withDescription("the server ended the call without a response"));
      } else {
        failed(this, status);
      }
    }

    private boolean isOfAnotherCluster() {
      long id = caller.endpoints().size() > 1 ? Clusters.idIn(answer) : 0;
      if (!caller.endpoints().clusters().admit(endpoint, id)) {
        return true;
      }
      if (id != 0 && withToken) {
        caller.probes().learnAddresses(endpoint, token);
      }
      return false;
    }

    /** Learns whether the request's headers left, and whether the server ended the call. */
    private final class SentTracer extends ClientStreamTracer.Factory {
      @Override
      public ClientStreamTracer newClientStreamTracer(
          ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
          @Override
          public void outboundHeaders() {
            sent = true;
          }

          @Override
          public void inboundTrailers(Metadata trailers) {
            told = true;
          }
        };
      }
    }
  }
}
