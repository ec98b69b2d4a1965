package io.holdfast.driver.internal;

import io.grpc.ManagedChannel;
import io.holdfast.driver.internal.channel.ChannelFactory;
import io.holdfast.driver.internal.settings.HostAndPort;
import io.holdfast.driver.internal.settings.MemberAddresses;
import io.holdfast.driver.internal.settings.MemberRole;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.settings.SrvRecord;
import io.holdfast.driver.internal.settings.TargetServerType;
import io.holdfast.driver.internal.thread.DriverThreads;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All endpoints of a connection, taken in turn or kept; those that failed lately are skipped.
 *
 * <p>Beside those that the connection was given there may be the members' own addresses, which are
 * preferred once they have answered.
 */
final class EndpointPool {
  private static final int ROLES = 4;
  private static final int PRIORITIES = 1 << 16;
  private static final long LOOK_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long LOOK_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Settings settings;
  private final ChannelFactory channels;
  private final DriverThreads threads;
  private final TargetServerType target;
  private final boolean inTurn;
  private final boolean sticky;
  private final Clusters clusters = new Clusters();
  private final AtomicInteger turn = new AtomicInteger();
  private final List<Endpoint> left = new ArrayList<>();
  private List<SrvRecord> given;
  private Set<HostAndPort> members = Set.of();
  private Consumer<List<String>> memberListener = addresses -> {};
  private boolean closed;
  private volatile List<Candidate> candidates = List.of();

  /** With {@code stickyHost}, the endpoint in use; null before the first request. */
  private final AtomicReference<Endpoint> kept = new AtomicReference<>();

  /** With {@code stickyHost}, the member that was last left because it was slow. */
  private volatile Optional<Endpoint> lastLeft = Optional.empty();

  /** The leases that would expire while this connection waits for a frozen member. */
  private final Set<ManagedLease> expiringLeases = ConcurrentHashMap.newKeySet();

  /** Since when requests have waited for the first endpoint; 0 while none has. */
  private volatile long lackingNanos;

  // Null where nothing has to be learnt.
  private volatile MemberDiscovery survey;

  /**
   * An endpoint and what speaks for it beside its state.
   *
   * @param given the record that named it; null if members told of it
   * @param isMember whether it is an address of a member, as far as those are known
   */
  private record Candidate(Endpoint endpoint, SrvRecord given, boolean isMember) {
    /** Lower ones are better. */
    int rank(TargetServerType target, Clusters clusters, long nowNanos) {
      int untried = given != null || endpoint.hasAnswered() ? 0 : 1;
      int stranger = isMember ? 0 : 1;
      int priority = given == null ? 0 : given.priority();
      int late = endpoint.hasTimedOut(nowNanos) ? 1 : 0;
      int kind =
          (untried * Clusters.RANKS + clusters.rank(endpoint)) * ROLES
              + target.rank(endpoint.role());
      return ((kind * 2 + late) * 2 + stranger) * PRIORITIES + priority;
    }

    int weight() {
      return given == null ? 1 : given.weight();
    }
  }

  EndpointPool(Settings settings, ChannelFactory channels, DriverThreads threads) {
    this.settings = settings;
    this.channels = channels;
    this.threads = threads;
    this.target = settings.targetServerType();
    this.inTurn = settings.loadBalanceHosts();
    this.sticky = settings.isSticky();
    this.given = settings.endpoints().stream().map(SrvRecord::of).toList();
    arrange();
  }

  /** Has the members looked at while there is traffic, and when one of them begins to fail. */
  void surveyedBy(MemberDiscovery learning) {
    survey = learning;
  }

  /** Uses what the name service says instead of what it said before. */
  synchronized void given(List<SrvRecord> records) {
    given = List.copyOf(records);
    arrange();
  }

  /** Uses these addresses beside the given ones, and no longer those of before. */
  synchronized void members(Set<HostAndPort> addresses) {
    if (!members.equals(addresses)) {
      memberListener.accept(addresses.stream().map(HostAndPort::toString).sorted().toList());
    }
    members = Set.copyOf(addresses);
    arrange();
  }

  /** Starts with the members that an earlier connection has found, if members are followed. */
  synchronized void resume(List<String> earlier, Consumer<List<String>> listener) {
    if (settings.followMembers()) {
      members(MemberAddresses.parse(earlier));
      memberListener = listener;
    }
  }

  private void arrange() {
    if (closed) {
      return;
    }
    Map<HostAndPort, Endpoint> before =
        all().stream().collect(Collectors.toMap(Endpoint::address, Function.identity()));
    Map<HostAndPort, Candidate> wanted = new LinkedHashMap<>();
    for (SrvRecord record : given) {
      HostAndPort address = record.address();
      boolean isMember = members.isEmpty() || members.contains(address);
      Endpoint endpoint = before.computeIfAbsent(address, this::open);
      wanted.putIfAbsent(address, new Candidate(endpoint, record, isMember));
    }
    for (HostAndPort address : members) {
      Endpoint endpoint = before.computeIfAbsent(address, this::open);
      wanted.putIfAbsent(address, new Candidate(endpoint, null, true));
    }
    candidates = List.copyOf(wanted.values());
    left.removeIf(Endpoint::isGone);
    before.keySet().removeAll(wanted.keySet());
    before.values().forEach(Endpoint::leave);
    before.values().forEach(clusters::forget);
    left.addAll(before.values());
  }

  private Endpoint open(HostAndPort address) {
    return new Endpoint(
        address,
        channels,
        threads,
        settings.backoffMin(),
        settings.backoffMax(),
        () -> {
          if (survey != null) {
            survey.disturbed();
          }
        });
  }

  /**
   * What to do now.
   *
   * @param endpoint the endpoint to try, or the first that may be tried again
   * @param waitNanos how long to wait before; 0 for not at all
   */
  record Choice(Endpoint endpoint, long waitNanos) {}

  /** One of the best endpoints that may be tried, or the one that may be tried soonest. */
  Choice choose(long nowNanos) {
    if (survey != null) {
      survey.used(nowNanos);
    }
    List<Candidate> present = candidates;
    int best = Integer.MAX_VALUE;
    int weight = 0;
    int equals = 0;
    boolean alike = true;
    for (Candidate candidate : present) {
      if (candidate.endpoint().waitNanos(nowNanos) <= 0) {
        int rank = candidate.rank(target, clusters, nowNanos);
        if (rank < best) {
          best = rank;
          weight = 0;
          equals = 0;
          alike = true;
        }
        if (rank == best) {
          alike &= weight == equals * candidate.weight();
          weight += candidate.weight();
          equals++;
        }
      }
    }
    if (equals == 0) {
      return soonest(present, nowNanos);
    }
    Endpoint before = kept.get();
    if (before != null && before.waitNanos(nowNanos) <= 0 && rankOf(before, nowNanos) == best) {
      return new Choice(before, 0);
    }
    int passed = !inTurn ? 0 : alike ? turn(equals) : ThreadLocalRandom.current().nextInt(weight);
    Endpoint chosen = null;
    for (Candidate candidate : present) {
      if (candidate.endpoint().waitNanos(nowNanos) <= 0
          && candidate.rank(target, clusters, nowNanos) == best) {
        chosen = candidate.endpoint();
        passed -= alike ? 1 : candidate.weight();
        if (passed < 0) {
          break;
        }
      }
    }
    if (sticky) {
      kept.compareAndSet(before, chosen);
    }
    // None if the last one has failed in this moment.
    return chosen == null ? soonest(present, nowNanos) : new Choice(chosen, 0);
  }

  private int turn(int places) {
    return sticky
        ? ThreadLocalRandom.current().nextInt(places)
        : Math.floorMod(turn.getAndIncrement(), places);
  }

  private int rankOf(Endpoint endpoint, long nowNanos) {
    for (Candidate candidate : candidates) {
      if (candidate.endpoint().equals(endpoint)) {
        return candidate.rank(target, clusters, nowNanos);
      }
    }
    return Integer.MAX_VALUE;
  }

  /** Until the lease has ended, no slow member is waited for. */
  void addExpiringLease(ManagedLease lease) {
    expiringLeases.add(lease);
  }

  void removeExpiringLease(ManagedLease lease) {
    expiringLeases.remove(lease);
  }

  private boolean mayWait() {
    return sticky && expiringLeases.isEmpty();
  }

  /**
   * Decides about an attempt that has timed out: whether its endpoint stays in use.
   *
   * <p>Members that are slow to connect usually have a crowd of clients to admit, and a handshake
   * with each member would triple that work. With {@code stickyHost}, a client therefore waits. It
   * leaves one such member at its start, because that may be frozen. If the next member is slow
   * too, the cause is probably load, so the client stays there while its connection is new.
   *
   * @param sinceNanos when the attempt began
   */
  boolean excuses(Endpoint endpoint, long sinceNanos) {
    if (!mayWait()) {
      return false;
    }
    long nowNanos = System.nanoTime();
    if (endpoint.connectedLate(sinceNanos, nowNanos)
        || (endpoint.isConnecting(nowNanos) && isPatient())
        || (endpoint.hasNewConnection(nowNanos) && !lastLeft.orElse(endpoint).equals(endpoint))) {
      return true;
    }
    lastLeft = Optional.of(endpoint);
    endpoint.stopConnecting();
    return false;
  }

  /**
   * The same for a request. A member that renews leases is only busy; if it stops, the renewals
   * leave it.
   *
   * @param brief whether most of the request's time had passed before this attempt
   */
  boolean excusesRequest(Endpoint endpoint, long sinceNanos, boolean brief) {
    return (mayWait() && endpoint.hasRenewedLately())
        || (brief && isPatient())
        || excuses(endpoint, sinceNanos);
  }

  /** Whether a slow member is waited for; see {@link #excuses}. */
  boolean isPatient() {
    return mayWait()
        && (lastLeft.isPresent() || size() == 1 || all().stream().anyMatch(Endpoint::hasAnswered));
  }

  /** Whether the connection to the member of {@code stickyHost} is being established. */
  boolean isConnecting() {
    Endpoint endpoint = kept.get();
    return endpoint != null && endpoint.isConnecting(System.nanoTime());
  }

  /** With {@code stickyHost}, a sign-in may have moved to another member since this was chosen. */
  Endpoint afterSignIn(Endpoint chosen) {
    Endpoint endpoint = kept.get();
    return endpoint == null || isExcluded(endpoint) ? chosen : endpoint;
  }

  /** Whether a stream may stay there: no endpoint that is in order ranks better. */
  boolean isPreferred(Endpoint endpoint) {
    long nowNanos = System.nanoTime();
    if (survey != null) {
      survey.used(nowNanos);
    }
    int rank = rankOf(endpoint, nowNanos);
    return rank != Integer.MAX_VALUE
        && !isExcluded(endpoint)
        && candidates.stream()
            .noneMatch(
                other ->
                    other.endpoint().waitNanos(nowNanos) <= 0
                        && other.rank(target, clusters, nowNanos) < rank);
  }

  private Choice soonest(List<Candidate> present, long nowNanos) {
    Endpoint soonest = null;
    long soonestNanos = Long.MAX_VALUE;
    for (Candidate candidate : present) {
      long waitNanos = Math.max(0, candidate.endpoint().waitNanos(nowNanos));
      if (waitNanos < soonestNanos) {
        soonest = candidate.endpoint();
        soonestNanos = waitNanos;
      }
    }
    return soonest == null ? nobody(nowNanos) : new Choice(soonest, soonestNanos);
  }

  /** The name service has not answered yet, or knows nobody: patience grows with the time. */
  private Choice nobody(long nowNanos) {
    if (lackingNanos == 0) {
      lackingNanos = nowNanos;
    }
    long waitedNanos = Math.max(0, nowNanos - lackingNanos);
    return new Choice(null, Math.min(LOOK_MAX_NANOS, LOOK_MIN_NANOS + waitedNanos / 4));
  }

  /** Whether requests have to wait for another one. */
  boolean isExcluded(Endpoint endpoint) {
    return target == TargetServerType.FOLLOWER && endpoint.role() == MemberRole.LEADER;
  }

  /** Why there is nobody to ask. */
  Optional<String> trouble() {
    return survey == null ? Optional.empty() : survey.trouble();
  }

  /** Those that may be chosen at present. */
  List<Endpoint> all() {
    return candidates.stream().map(Candidate::endpoint).toList();
  }

  Clusters clusters() {
    return clusters;
  }

  int size() {
    return candidates.size();
  }

  /** What the URL names, in its order. */
  List<String> names() {
    return settings.names();
  }

  /** Ends every channel and waits a moment for their sockets to close. */
  void close(long waitMillis) throws InterruptedException {
    List<ManagedChannel> open;
    synchronized (this) {
      closed = true;
      open =
          Stream.concat(all().stream(), left.stream())
              .map(Endpoint::close)
              .flatMap(List::stream)
              .toList();
    }
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    for (ManagedChannel channel : open) {
      channel.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }
}
