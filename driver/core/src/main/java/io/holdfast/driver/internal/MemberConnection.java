package io.holdfast.driver.internal;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.internal.channel.ChannelFactory;
import io.holdfast.driver.internal.channel.OkHttpChannels;
import io.holdfast.driver.internal.settings.HostAndPort;
import io.holdfast.driver.internal.settings.MemberAddress;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.thread.BlockingCalls;
import io.holdfast.driver.internal.thread.DriverThreads;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * A connection to one specific member, for the duration of one task. It uses the settings and the
 * user of its parent connection, and is closed with it at the latest.
 *
 * <p>A failed request is neither retried nor sent elsewhere, because only this member can serve it.
 */
final class MemberConnection implements AutoCloseable {
  private static final int SIGN_INS_MAX = 3;
  private static final long CLOSE_WAIT_MILLIS = 1000;

  private final Caller owner;
  private final BlockingCalls waiting;
  private final String name;
  private final DriverThreads threads;
  private final ManagedChannel channel;
  private final Future<?> guard;

  /** Whether the last request was rejected because its token was missing or invalid. */
  private boolean signedOut;

  MemberConnection(Caller owner, BlockingCalls waiting, String endpoint) {
    owner.threads().checkMayBlock();
    if (owner.isClosed()) {
      throw Caller.connectionClosed();
    }
    Settings settings = owner.settings();
    HostAndPort address = MemberAddress.of(endpoint, settings.isTls());
    this.owner = owner;
    this.waiting = waiting;
    this.name = address.toString();
    ChannelFactory channels = new OkHttpChannels(settings);
    this.threads = new DriverThreads(1);
    this.channel = channels.open(address, threads);
    this.guard = threads.transport().submit(this::endWithOwner);
  }

  /**
   * Waits until the parent connection is closed, which it detects by the termination of the
   * parent's timer thread, and then shuts the channel down.
   */
  private void endWithOwner() {
    try {
      owner.threads().timer().awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
      channel.shutdownNow();
    } catch (InterruptedException taskDone) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the member's address as {@code host:port}. */
  String name() {
    return name;
  }

  /** Sends a unary request, and waits for the response until the request timeout. */
  <Q, A> A ask(MethodDescriptor<Q, A> method, Q request) {
    return only(begin(method, request, inTime()));
  }

  /**
   * Sends a unary request, and authenticates only if the member requires it. Authentication needs a
   * quorum, which the cluster may have lost.
   */
  <Q, A> A askAsNobody(MethodDescriptor<Q, A> method, Q request) {
    try {
      return only(send(method, request, inTime(), Optional.empty()));
    } catch (HoldfastException refused) {
      if (!signedOut || !owner.settings().authenticates()) {
        throw refused;
      }
      return ask(method, request);
    }
  }

  private CallOptions inTime() {
    return CallOptions.DEFAULT.withDeadlineAfter(
        owner.settings().requestTimeout().toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Sends a unary request without a timeout. Call this only after the member has responded to
   * another request. Only keepalive pings then detect an unresponsive member, and they need an
   * established connection.
   */
  <Q, A> A askPatiently(MethodDescriptor<Q, A> method, Q request) {
    return only(begin(method, request, CallOptions.DEFAULT));
  }

  /**
   * Sends a request with a streamed response and no timeout. Call this only after the member has
   * responded to another request. Only keepalive pings then detect an unresponsive member, and they
   * need an established connection.
   */
  <Q, A> Messages<A> stream(MethodDescriptor<Q, A> method, Q request) {
    return begin(method, request, CallOptions.DEFAULT);
  }

  private <A> A only(Messages<A> messages) {
    Optional<A> message = messages.next();
    if (message.isEmpty() || messages.next().isPresent()) {
      throw new HoldfastException(
          ErrorState.PROTOCOL_VIOLATION, name + " did not return exactly one message");
    }
    return message.get();
  }

  /**
   * Sends a request and waits for the first response message, authenticating again if necessary.
   */
  private <Q, A> Messages<A> begin(MethodDescriptor<Q, A> method, Q request, CallOptions options) {
    for (int signIns = 0; ; signIns++) {
      Optional<String> token = waiting.forAnswer(owner::token, false);
      try {
        return send(method, request, options, token);
      } catch (HoldfastException failed) {
        if (!signedOut || !owner.settings().authenticates() || signIns == SIGN_INS_MAX) {
          throw failed;
        }
        owner.forgetToken(token);
        // Pause before authenticating again. This member may lag behind the cluster, and not know a
        // newly created user or token yet.
        pause(signIns);
      }
    }
  }

  private <Q, A> Messages<A> send(
      MethodDescriptor<Q, A> method, Q request, CallOptions options, Optional<String> token) {
    MemberResponse<A> answer = new MemberResponse<>(this::failure);
    answer.start(channel, method, request, options, token);
    try {
      return new Messages<>(answer, waiting, waiting.forAnswer(answer::next, false));
    } catch (HoldfastException failed) {
      answer.cancel();
      Failure refusal = answer.refusal();
      signedOut = refusal != null && refusal.next(token.isPresent()) == Failure.Next.SIGNED_IN;
      throw failed;
    }
  }

  private void pause(int signIns) {
    long nanos = signIns == 0 ? 0 : owner.policy().pauseNanos(signIns);
    CompletableFuture<Void> over = new CompletableFuture<>();
    threads.timer().schedule(() -> over.complete(null), nanos, TimeUnit.NANOSECONDS);
    waiting.forAnswer(() -> over, false);
  }

  private HoldfastException failure(Status status, boolean sent) {
    if (owner.isClosed()) {
      return Caller.connectionClosed();
    }
    HoldfastException failure = Errors.of(status, List.of(name), false);
    boolean unreached =
        !sent
            && (failure.errorState() == ErrorState.CONNECTION_LOST
                || failure.errorState() == ErrorState.TIMED_OUT);
    return unreached
        ? new HoldfastException(
            ErrorState.CONNECTION_FAILED,
            failure.getMessage(),
            failure.status(),
            failure.endpoints(),
            0,
            false,
            failure)
        : failure;
  }

  /** Cancels any calls in progress, and waits briefly for the socket to close. */
  @Override
  public void close() {
    guard.cancel(true);
    channel.shutdownNow();
    try {
      channel.awaitTermination(CLOSE_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      threads.close();
    }
  }

  /** The messages of a streamed response that has started. Not thread-safe. */
  static final class Messages<A> {
    private final MemberResponse<A> answer;
    private final BlockingCalls waiting;
    private Optional<A> first;

    private Messages(MemberResponse<A> answer, BlockingCalls waiting, Optional<A> first) {
      this.answer = answer;
      this.waiting = waiting;
      this.first = first;
    }

    /** Returns the next message, or empty when the response has ended normally. */
    Optional<A> next() {
      Optional<A> next = first;
      first = Optional.empty();
      return next.isPresent() ? next : waiting.forAnswer(answer::next, false);
    }
  }
}
