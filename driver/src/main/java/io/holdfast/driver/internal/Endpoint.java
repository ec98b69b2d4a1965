package io.holdfast.driver.internal;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.holdfast.driver.internal.channel.ChannelFactory;
import io.holdfast.driver.internal.settings.HostAndPort;
import io.holdfast.driver.internal.settings.MemberRole;
import io.holdfast.driver.internal.thread.DriverThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * One member as a client sees it: its channel, and how long to leave it alone after failures.
 *
 * <p>A channel that failed to connect is replaced instead of waited for: the transport's own pauses
 * between tries grow to minutes, and meanwhile it would answer with its last error.
 */
final class Endpoint {
  private static final int DOUBLINGS_MAX = 16;
  private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** For how long a member that has accepted a connection may take to begin its handshake. */
  private static final long CONNECTING_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  /** A little more than the interval between the renewals of an instance's lease. */
  private static final long RENEWED_NANOS_MAX = TimeUnit.SECONDS.toNanos(6);

  /** As long as an instance's keepalive pings take to detect a frozen member. */
  private static final long NEW_CONNECTION_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final HostAndPort address;
  private final ChannelFactory factory;
  private final DriverThreads threads;
  private final long backoffMinNanos;
  private final long backoffMaxNanos;
  private final String name;

  private final List<ManagedChannel> retired = new ArrayList<>();
  private volatile ManagedChannel channel;
  private boolean closed;
  private boolean left;
  private volatile int failures;
  private volatile long notBeforeNanos;
  private volatile MemberRole role = MemberRole.UNKNOWN;
  private volatile boolean answered;
  private volatile long heardNanos = System.nanoTime();
  private volatile boolean avoided;
  private volatile long avoidedUntilNanos;
  private volatile long connectingNanos = System.nanoTime();
  private volatile long readyNanos = connectingNanos;
  private volatile long renewedNanos = connectingNanos - RENEWED_NANOS_MAX;
  private final Runnable onOutage;

  /**
   * @param onOutage what to do when it begins to fail; runs on any thread, and must not block
   */
  Endpoint(
      HostAndPort address,
      ChannelFactory factory,
      DriverThreads threads,
      Duration backoffMin,
      Duration backoffMax,
      Runnable onOutage) {
    this.address = address;
    this.factory = factory;
    this.threads = threads;
    this.backoffMinNanos = backoffMin.toNanos();
    this.backoffMaxNanos = backoffMax.toNanos();
    this.name = address.toString();
    this.onOutage = onOutage;
  }

  /** The endpoint as {@code host:port}. */
  String name() {
    return name;
  }

  HostAndPort address() {
    return address;
  }

  MemberRole role() {
    return role;
  }

  void learnt(MemberRole present) {
    role = present;
  }

  /** Whether it has ever answered. */
  boolean hasAnswered() {
    return answered;
  }

  void answered() {
    answered = true;
  }

  /** How long to wait before trying this endpoint: 0 or less when it may be tried now. */
  long waitNanos(long nowNanos) {
    return failures == 0 ? 0 : notBeforeNanos - nowNanos;
  }

  /** The channel to try now. */
  ManagedChannel channel() {
    ManagedChannel present = channel;
    return present == null || isBroken(present) ? openChannel() : present;
  }

  private synchronized ManagedChannel openChannel() {
    if (channel == null || isBroken(channel)) {
      ManagedChannel broken = channel;
      ManagedChannel opened = factory.open(address, threads);
      connectingNanos = System.nanoTime();
      forgetAddressesOnceLost(opened, ConnectivityState.IDLE);
      if (broken != null) {
        // Not at once: requests on an older connection of it may still be answered.
        broken.shutdown();
        retired.removeIf(ManagedChannel::isTerminated);
        retired.add(broken);
      }
      if (closed) {
        opened.shutdownNow();
      } else if (left) {
        opened.shutdown();
      }
      // From now on others see it.
      channel = opened;
    }
    return channel;
  }

  /**
   * A lost connection is made anew when the next request comes, perhaps much later. Until then
   * somebody else may have been given the address, so the name has to be looked up again.
   */
  private void forgetAddressesOnceLost(ManagedChannel open, ConnectivityState before) {
    open.notifyWhenStateChanged(
        before,
        () -> {
          ConnectivityState now = open.getState(false);
          if (now == ConnectivityState.CONNECTING) {
            connectingNanos = System.nanoTime();
          } else if (now == ConnectivityState.READY) {
            readyNanos = System.nanoTime();
          }
          if (before == ConnectivityState.READY && now == ConnectivityState.IDLE) {
            open.enterIdle();
          }
          if (now != ConnectivityState.SHUTDOWN) {
            forgetAddressesOnceLost(open, now);
          }
        });
  }

  private static boolean isBroken(ManagedChannel candidate) {
    ConnectivityState state = candidate.getState(false);
    return state == ConnectivityState.TRANSIENT_FAILURE;
  }

  private boolean isIn(ConnectivityState state) {
    ManagedChannel present = channel;
    return present != null && present.getState(false) == state;
  }

  /** Whether a connection is being established, and may yet succeed. */
  boolean isConnecting(long nowNanos) {
    return isIn(ConnectivityState.CONNECTING) && nowNanos - connectingNanos < CONNECTING_NANOS_MAX;
  }

  /** Whether most of the time since then went into the connection that stands now. */
  boolean connectedLate(long sinceNanos, long nowNanos) {
    return isIn(ConnectivityState.READY) && nowNanos - readyNanos < readyNanos - sinceNanos;
  }

  /** Whether it has completed a handshake lately, and has ever served a request. */
  boolean hasNewConnection(long nowNanos) {
    return answered
        && isIn(ConnectivityState.READY)
        && nowNanos - readyNanos < NEW_CONNECTION_NANOS;
  }

  /** Closes a connection that is not established yet, which saves the member its handshake. */
  void stopConnecting() {
    ManagedChannel unfinished;
    synchronized (this) {
      if (!isIn(ConnectivityState.CONNECTING)) {
        return;
      }
      unfinished = channel;
      channel = null;
    }
    unfinished.shutdownNow();
  }

  /** It has renewed a lease on the stream for batched renewals. */
  void renewed() {
    renewedNanos = System.nanoTime();
  }

  boolean hasRenewedLately() {
    return System.nanoTime() - renewedNanos < RENEWED_NANOS_MAX;
  }

  /** Something came from there: its connection stands. */
  void heard() {
    heardNanos = System.nanoTime();
  }

  /**
   * A request on this channel had no answer in time. If nothing else came either, the connection
   * may have been forgotten by something in between, which nobody tells us: the next request makes
   * another one. What is under way on this one goes on, and is pinged.
   */
  synchronized void unanswered(ManagedChannel silent, long sinceNanos) {
    if (silent == channel && heardNanos - sinceNanos < 0) {
      channel = null;
      silent.shutdown();
      retired.removeIf(ManagedChannel::isTerminated);
      retired.add(silent);
    }
  }

  /**
   * A request has used up its time here, so it could not fail over. For a while, other endpoints
   * are preferred: taking turns, each retry might come back to this one.
   */
  void timedOut(long nowNanos) {
    avoidedUntilNanos = nowNanos + AVOIDED_NANOS;
    avoided = true;
  }

  boolean hasTimedOut(long nowNanos) {
    return avoided && avoidedUntilNanos - nowNanos > 0;
  }

  /** An answer came: the member works. */
  void succeeded() {
    if (!answered) {
      answered = true;
    }
    if (failures != 0) {
      failures = 0;
    }
  }

  /** It did not work. Many requests that fail together count once. */
  void failed(long nowNanos) {
    if (isFirstFailure(nowNanos)) {
      onOutage.run();
    }
  }

  private synchronized boolean isFirstFailure(long nowNanos) {
    if (failures > 0 && notBeforeNanos - nowNanos > 0) {
      return false;
    }
    notBeforeNanos = nowNanos + pauseNanos(failures, backoffMinNanos, backoffMaxNanos);
    failures = Math.min(failures + 1, DOUBLINGS_MAX);
    return failures == 1;
  }

  /** A pause that doubles with each failure, of which a random half is left out. */
  static long pauseNanos(int failuresBefore, long minNanos, long maxNanos) {
    return pauseNanos(failuresBefore, minNanos, maxNanos, ThreadLocalRandom.current());
  }

  static long pauseNanos(int failuresBefore, long minNanos, long maxNanos, Random random) {
    long full = Math.min(maxNanos, minNanos << Math.min(failuresBefore, DOUBLINGS_MAX));
    return (long) (full / 2.0 * (1 + random.nextDouble()));
  }

  /** Begins nothing new there; what is under way goes on. */
  synchronized void leave() {
    left = true;
    if (channel != null) {
      channel.shutdown();
    }
  }

  /** Whether nothing is under way any more. */
  synchronized boolean isGone() {
    return (channel == null || channel.isTerminated())
        && retired.stream().allMatch(ManagedChannel::isTerminated);
  }

  /** Ends the channels, and answers those whose sockets may take a moment to close. */
  synchronized List<ManagedChannel> close() {
    closed = true;
    if (channel != null) {
      retired.add(channel);
    }
    retired.forEach(ManagedChannel::shutdownNow);
    return List.copyOf(retired);
  }
}
