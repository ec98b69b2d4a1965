package io.holdfast.driver.internal;

import io.grpc.ManagedChannel;
import io.holdfast.driver.internal.channel.ChannelFactory;
import io.holdfast.driver.internal.failover.Backoff;
import io.holdfast.driver.internal.failover.FailoverPolicy;
import io.holdfast.driver.internal.failover.FailoverPolicy.Choice;
import io.holdfast.driver.internal.failover.Timeouts;
import io.holdfast.driver.internal.settings.HostAndPort;
import io.holdfast.driver.internal.settings.MemberAddresses;
import io.holdfast.driver.internal.settings.MemberRole;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.settings.SrvRecord;
import io.holdfast.driver.internal.settings.TargetServerType;
import io.holdfast.driver.internal.thread.DriverThreads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All endpoints of a connection, among which its {@link FailoverPolicy} chooses.
 *
 * <p>Beside those that the connection was given there may be the members' own addresses, which are
 * preferred once they have answered.
 */
final class EndpointPool {
  private static final int ROLES = 4;
  private static final int PRIORITIES = 1 << 16;

  private final Settings settings;
  private final ChannelFactory channels;
  private final DriverThreads threads;
  private final TargetServerType target;
  private final FailoverPolicy<Endpoint> policy;
  private final Clusters clusters = new Clusters();

  private final List<Endpoint> left = new ArrayList<>();
  private List<SrvRecord> given;
  private Set<HostAndPort> members = Set.of();
  private Consumer<List<String>> memberListener = addresses -> {};
  private boolean closed;
  private volatile List<Endpoint> candidates = List.of();

  // Null where nothing has to be learnt.
  private volatile MemberDiscovery survey;

  private final class Preference implements FailoverPolicy.Preference<Endpoint> {
    @Override
    public int tier(Endpoint endpoint) {
      int untried = endpoint.isUntried() ? 1 : 0;
      return (untried * Clusters.RANKS + clusters.rank(endpoint)) * ROLES
          + target.rank(endpoint.role());
    }

    @Override
    public int priority(Endpoint endpoint) {
      return endpoint.priority();
    }
  }

  EndpointPool(Settings settings, ChannelFactory channels, DriverThreads threads) {
    this.settings = settings;
    this.channels = channels;
    this.threads = threads;
    this.target = settings.targetServerType();
    this.policy =
        new FailoverPolicy<>(
            timeouts(settings),
            balancing(settings),
            new Preference(),
            new Random(),
            System.nanoTime());
    this.given = settings.endpoints().stream().map(SrvRecord::of).toList();
    arrange();
  }

  private static Timeouts timeouts(Settings settings) {
    return new Timeouts(
        settings.requestTimeout().toNanos(),
        settings.connectTimeout().toNanos(),
        settings.attemptTimeout().toNanos(),
        settings.watchReturn().toNanos(),
        new Backoff(settings.backoffMin().toNanos(), settings.backoffMax().toNanos()));
  }

  private static FailoverPolicy.Balancing balancing(Settings settings) {
    if (settings.isSticky()) {
      return FailoverPolicy.Balancing.STICKY;
    }
    return settings.loadBalanceHosts()
        ? FailoverPolicy.Balancing.ROUND_ROBIN
        : FailoverPolicy.Balancing.FIRST;
  }

  FailoverPolicy<Endpoint> policy() {
    return policy;
  }

  /** Has the members looked at while there is traffic, and when one of them begins to fail. */
  void surveyedBy(MemberDiscovery learning) {
    survey = learning;
  }

  /** Uses what the name service says instead of what it said before. */
  synchronized void given(List<SrvRecord> records) {
    List<HostAndPort> addresses = records.stream().map(SrvRecord::address).toList();
    if (!given.isEmpty() && isNoneGiven(addresses)) {
      // The name has moved as a whole, as it does to a restored cluster.
      clusters.addOwn(addresses);
    }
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
      // A URL without any of them names a proxy, whose address the saved members do not include.
      if (!isNoneGiven(members)) {
        clusters.saved(members);
      }
    }
  }

  private boolean isNoneGiven(Collection<HostAndPort> addresses) {
    return given.stream().map(SrvRecord::address).noneMatch(addresses::contains);
  }

  private void arrange() {
    if (closed) {
      return;
    }
    Map<HostAndPort, Endpoint> before =
        all().stream().collect(Collectors.toMap(Endpoint::address, Function.identity()));
    Map<Endpoint, Integer> weights = new LinkedHashMap<>();
    for (SrvRecord record : given) {
      HostAndPort address = record.address();
      boolean isMember = members.isEmpty() || members.contains(address);
      Endpoint endpoint = before.computeIfAbsent(address, this::open);
      if (weights.putIfAbsent(endpoint, record.weight()) == null) {
        endpoint.listed(true, (isMember ? 0 : PRIORITIES) + record.priority());
      }
    }
    for (HostAndPort address : members) {
      Endpoint endpoint = before.computeIfAbsent(address, this::open);
      if (weights.putIfAbsent(endpoint, 1) == null) {
        endpoint.listed(false, 0);
      }
    }
    candidates = List.copyOf(weights.keySet());
    policy.members(weights, System.nanoTime());
    left.removeIf(Endpoint::isGone);
    before.values().removeAll(candidates);
    before.values().forEach(Endpoint::leave);
    before.values().forEach(clusters::forget);
    left.addAll(before.values());
  }

  private Endpoint open(HostAndPort address) {
    return new Endpoint(
        address,
        channels,
        threads,
        policy,
        () -> {
          if (survey != null) {
            survey.disturbed();
          }
        });
  }

  /** One of the best endpoints that may be tried, or the one that may be tried soonest. */
  Choice<Endpoint> choose(long nowNanos) {
    if (survey != null) {
      survey.used(nowNanos);
    }
    return policy.choose(nowNanos);
  }

  /** With {@code stickyHost}, a sign-in may have moved to another member since this was chosen. */
  Endpoint afterSignIn(Endpoint chosen) {
    return policy.kept().filter(endpoint -> !isExcluded(endpoint)).orElse(chosen);
  }

  /** Whether a stream may stay there: no endpoint that is in order ranks better. */
  boolean isPreferred(Endpoint endpoint) {
    long nowNanos = System.nanoTime();
    if (survey != null) {
      survey.used(nowNanos);
    }
    return !isExcluded(endpoint) && policy.isPreferred(endpoint, nowNanos);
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
    return candidates;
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
