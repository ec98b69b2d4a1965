package io.holdfast.driver.internal;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.holdfast.driver.internal.channel.ChannelFactory;
import io.holdfast.driver.internal.failover.FailoverPolicy;
import io.holdfast.driver.internal.failover.MemberEvent;
import io.holdfast.driver.internal.settings.HostAndPort;
import io.holdfast.driver.internal.settings.MemberRole;
import io.holdfast.driver.internal.thread.DriverThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One member as a client sees it: its channel and streams. It reports their events to the failover
 * policy, and carries out the decisions.
 *
 * <p>A channel that failed to connect is replaced instead of waited for: the transport's own pauses
 * between tries grow to minutes, and meanwhile it would answer with its last error.
 */
final class Endpoint {
  /** A long call, which can go on at another member. */
  interface MovableStream {
    /** Must not block. */
    void move();

    default boolean isUrgent() {
      return false;
    }
  }

  private final HostAndPort address;
  private final ChannelFactory factory;
  private final DriverThreads threads;
  private final FailoverPolicy<Endpoint> policy;
  private final Set<MovableStream> streams = ConcurrentHashMap.newKeySet();
  private final String name;

  private final List<ManagedChannel> retired = new ArrayList<>();
  private volatile ManagedChannel channel;
  private boolean closed;
  private boolean left;
  private long replacedNanos = System.nanoTime();

  private volatile boolean given;
  private volatile int priority;
  private volatile MemberRole role = MemberRole.UNKNOWN;
  private volatile boolean answered;

  private final Runnable onOutage;

  /**
   * @param onOutage what to do when it begins to fail; runs on any thread, and must not block
   */
  Endpoint(
      HostAndPort address,
      ChannelFactory factory,
      DriverThreads threads,
      FailoverPolicy<Endpoint> policy,
      Runnable onOutage) {
    this.address = address;
    this.factory = factory;
    this.threads = threads;
    this.policy = policy;
    this.name = address.toString();
    this.onOutage = onOutage;
  }

  /** The endpoint as {@code host:port}. */
  String name() {
    return name;
  }

  DriverThreads threads() {
    return threads;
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

  /** Notes whether the URL or the name service names it, and its priority; lower is better. */
  void listed(boolean isGiven, int newPriority) {
    given = isGiven;
    priority = newPriority;
  }

  int priority() {
    return priority;
  }

  /** Whether only the members have named it, and it has not responded yet. */
  boolean isUntried() {
    return !given && !answered;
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
      report(MemberEvent.DISCONNECTED);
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
          if (open.equals(channel)) {
            report(
                switch (now) {
                  case CONNECTING -> MemberEvent.CONNECTING;
                  case READY -> MemberEvent.CONNECTED;
                  default -> MemberEvent.DISCONNECTED;
                });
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

  void report(MemberEvent event) {
    if (event == MemberEvent.SERVED && !answered) {
      answered = true;
    }
    boolean outage = event == MemberEvent.FAILED && !policy.isFailing(this);
    policy.on(this, event, System.nanoTime()).forEach(Endpoint::moveStreams);
    if (outage) {
      onOutage.run();
    }
  }

  /** Reports a {@link FailoverPolicy.Timeout}. */
  FailoverPolicy.Verdict timedOut(long beganNanos, long allowedNanos, boolean last) {
    boolean failing = policy.isFailing(this);
    FailoverPolicy.Verdict verdict =
        policy.timedOut(
            this, new FailoverPolicy.Timeout(beganNanos, allowedNanos, last), System.nanoTime());
    if (verdict == FailoverPolicy.Verdict.SILENT) {
      replaceChannel(beganNanos);
    }
    if (!failing && policy.isFailing(this)) {
      onOutage.run();
    }
    return verdict;
  }

  /**
   * A firewall may have dropped a silent connection, so the next request makes another one. Calls
   * on the old one go on. Closing an unfinished connection saves the member its handshake.
   */
  private void replaceChannel(long silentSinceNanos) {
    ManagedChannel silent;
    boolean unfinished;
    synchronized (this) {
      silent = channel;
      if (silent == null || replacedNanos - silentSinceNanos > 0) {
        return;
      }
      unfinished = silent.getState(false) == ConnectivityState.CONNECTING;
      if (unfinished && !policy.mayWait()) {
        return;
      }
      channel = null;
      replacedNanos = System.nanoTime();
      report(MemberEvent.DISCONNECTED);
      retired.removeIf(ManagedChannel::isTerminated);
      retired.add(silent);
    }
    if (unfinished) {
      silent.shutdownNow();
    } else {
      silent.shutdown();
    }
  }

  void add(MovableStream stream) {
    streams.add(stream);
  }

  void remove(MovableStream stream) {
    streams.remove(stream);
  }

  boolean hasUrgentStreams() {
    return streams.stream().anyMatch(MovableStream::isUrgent);
  }

  void moveStreams() {
    streams.forEach(MovableStream::move);
  }

  void moveUrgentStreams() {
    streams.stream().filter(MovableStream::isUrgent).forEach(MovableStream::move);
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
