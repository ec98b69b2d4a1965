package io.holdfast.driver.internal.failover;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Decides to which cluster member one connection sends its requests, watches and lease renewals,
 * and how long they wait before they fail over. Events about unknown members are ignored.
 * Thread-safe. For the design, see architecture decision record (ADR) 98.
 *
 * @param <M> identifies a member
 */
public final class FailoverPolicy<M> {
  /** How a member is chosen among those of equal rank. */
  public enum Balancing {
    FIRST,
    ROUND_ROBIN,
    STICKY
  }

  /** Ranks members by criteria other than health. Lower values are better. Must not block. */
  public interface Preference<M> {
    /**
     * Returns the member's primary rank, for example by whether it is the leader. A member with a
     * lower value is chosen even if it has timed out recently.
     */
    int tier(M member);

    /**
     * Returns the member's secondary rank, which breaks ties between members with the same primary
     * rank ({@link #tier}); lower is better. A member that has timed out recently comes after the
     * others with its primary rank, whatever this method returns.
     */
    int priority(M member);
  }

  /**
   * The member to use next.
   *
   * @param member null if no member is known, in which case the wait is positive
   * @param waitNanos if positive, the caller waits this long and then chooses again
   */
  public record Choice<M>(M member, long waitNanos) {}

  /**
   * An attempt to send a request to one member that got no response in time.
   *
   * @param beganNanos when the attempt began at this member
   * @param allowedNanos the length of the timeout that expired; it may have started before this
   *     attempt
   * @param last whether the request has no time left for another attempt
   */
  public record Timeout(long beganNanos, long allowedNanos, boolean last) {}

  /** What a timeout says about a member. */
  public enum Verdict {
    /** The member is busy, and stays in use. */
    BUSY,
    /** The member has responded to another request meanwhile. Requests move to another member. */
    SLOW,
    /**
     * The member has sent nothing during the attempt that timed out. Requests move to another
     * member, followed by the watch and lease streams. The connection to the silent member is
     * replaced.
     */
    SILENT
  }

  /**
   * How long an event counts as recent: the time that keepalive pings take to detect a frozen
   * member.
   */
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(15);

  /**
   * For how long after a successful lease renewal a member counts as alive. A request that times
   * out during this period suggests that the member is busy, not that it has failed. The period is
   * slightly longer than the interval at which an application instance renews its lease.
   */
  private static final long RENEWED_NANOS = TimeUnit.SECONDS.toNanos(6);

  private static final long QUEUED_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long LOOKUP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long LOOKUP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private final Timeouts timeouts;
  private final Balancing balancing;
  private final Preference<M> preference;
  private final RandomGenerator random;
  private Map<M, MemberState<M>> members = Map.of();

  /**
   * The members that this client is leaving, for example because they stopped responding. The watch
   * and lease streams that are still open on these members move as soon as another member has
   * served a request.
   */
  private final Set<M> abandoned = new LinkedHashSet<>();

  private int turn;
  private int expiringLeases;

  /**
   * Whether a request has succeeded or timed out since the client started or was last idle. While
   * this is false, the client fails over from a member that is slow to complete its connection
   * handshake, because that member may be frozen.
   */
  private boolean pastFirstAttempt;

  /**
   * The members whose health is unknown because the client has been idle. A member is removed when
   * it times out, and all are when any member serves a request.
   */
  private final Set<M> unverified = new LinkedHashSet<>();

  private long progressNanos;
  private long troubleNanos;
  private Optional<Long> withoutMembersNanos = Optional.empty();

  // "kept" is the member that gets all requests under STICKY balancing. "lastTimedOut" is the
  // member at which a request timed out most recently. Each may be null.
  private MemberState<M> kept;
  private MemberState<M> lastTimedOut;

  public FailoverPolicy(
      Timeouts timeouts,
      Balancing balancing,
      Preference<M> preference,
      RandomGenerator random,
      long nowNanos) {
    this.timeouts = timeouts;
    this.balancing = balancing;
    this.preference = preference;
    this.random = random;
    progressNanos = nowNanos - RECENT_NANOS;
    troubleNanos = nowNanos;
  }

  public Timeouts timeouts() {
    return timeouts;
  }

  // The following methods update the list of members, and record their responses, failures and
  // timeouts.

  /**
   * Replaces the list of members with the map's keys, in order; the values are their load-balancing
   * weights. Members that were already known keep their state.
   */
  public synchronized void members(Map<M, Integer> weights, long nowNanos) {
    Map<M, MemberState<M>> next = new LinkedHashMap<>();
    weights.forEach(
        (member, weight) -> {
          MemberState<M> state = members.get(member);
          if (state == null) {
            state = new MemberState<>(member, -Math.log(1 - random.nextDouble()), nowNanos);
          }
          state.weight = weight;
          next.put(member, state);
        });
    members = next;
    abandoned.retainAll(next.keySet());
    unverified.retainAll(next.keySet());
    if (!next.containsValue(kept)) {
      kept = null;
    }
  }

  /**
   * Adjusts the number of open leases that the client treats as lost if a renewal is late, such as
   * those of locks. While there are any, it fails over instead of waiting for a busy member.
   *
   * @param count 1 when such a lease is granted, -1 when it ends
   */
  public synchronized void addExpiringLeases(int count) {
    expiringLeases += count;
  }

  /**
   * Records an event of a member. Returns the members whose watch and lease streams must now move
   * to another member.
   */
  public synchronized List<M> on(M member, MemberEvent event, long nowNanos) {
    MemberState<M> state = members.get(member);
    if (state == null) {
      return List.of();
    }
    switch (event) {
      case CONNECTING, CONNECTED, DISCONNECTED -> connectionChanged(state, event, nowNanos);
      case FAILED -> failed(state, nowNanos);
      case RESPONDED -> responded(state, nowNanos);
      case SERVED, RENEWED -> {
        served(state, event, nowNanos);
        return abandoned.isEmpty() ? List.of() : replacedBy(member);
      }
    }
    return List.of();
  }

  private void connectionChanged(MemberState<M> state, MemberEvent event, long nowNanos) {
    state.busyEndNanos = nowNanos;
    if (event == MemberEvent.CONNECTING && wasIdle(nowNanos)) {
      pastFirstAttempt = false;
      lastTimedOut = null;
      unverified.addAll(members.keySet());
    }
    if (event == MemberEvent.CONNECTED) {
      progressNanos = nowNanos;
      if (state.connection == MemberEvent.CONNECTING) {
        // A slow handshake suggests that many clients are connecting at once, and their first
        // requests will be slow too. Treat the member as busy rather than failed for as long as the
        // handshake took, up to RECENT_NANOS.
        state.busyUntil(nowNanos + Math.min(RECENT_NANOS, nowNanos - state.connectionNanos));
      }
    }
    if (state.connection == MemberEvent.CONNECTING) {
      state.wasUnreachable =
          event == MemberEvent.DISCONNECTED
              && nowNanos - state.connectionNanos > timeouts.connectNanos() / 2;
    }
    state.connection = event;
    state.connectionNanos = nowNanos;
  }

  /**
   * Returns whether the client has been idle: it has seen no connection, response or failure
   * recently, so nothing suggests that the members are under load.
   */
  private boolean wasIdle(long nowNanos) {
    return nowNanos - progressNanos > RENEWED_NANOS && nowNanos - troubleNanos > RECENT_NANOS;
  }

  private void responded(MemberState<M> state, long nowNanos) {
    state.respondedNanos = nowNanos;
    state.silentEndNanos = nowNanos;
    progressNanos = nowNanos;
    if (balancing != Balancing.STICKY || state.equals(kept)) {
      abandoned.remove(state.member);
    }
  }

  private void served(MemberState<M> state, MemberEvent event, long nowNanos) {
    responded(state, nowNanos);
    state.failures = 0;
    pastFirstAttempt = true;
    unverified.clear();
    if (event == MemberEvent.RENEWED) {
      state.renewedNanos = nowNanos;
      state.busyUntil(nowNanos + RENEWED_NANOS);
    }
    if (lastTimedOut != null && !lastTimedOut.equals(state)) {
      // The client failed over to this member after a timeout at another one. If this one times out
      // too, the cause is probably load, so treat it as busy rather than failed for a while.
      state.busyUntil(state.connectionNanos + RECENT_NANOS);
    }
  }

  private List<M> replacedBy(M serving) {
    if (kept != null && !kept.member.equals(serving)) {
      return List.of();
    }
    int tier = preference.tier(serving);
    List<M> replaced = abandoned.stream().filter(one -> preference.tier(one) >= tier).toList();
    replaced.forEach(abandoned::remove);
    return replaced;
  }

  /** Starts a member's backoff after a failure. Failures during the backoff do not extend it. */
  private void failed(MemberState<M> state, long nowNanos) {
    troubleNanos = nowNanos;
    if (state.waitNanos(nowNanos) == 0) {
      state.backoffEndNanos = nowNanos + timeouts.backoff().after(state.failures++, random);
    }
  }

  /**
   * Records that a request to a member has timed out. The client then backs off from the member or
   * avoids it, unless the member is only {@link #isBusy busy} and the client {@link #mayWait may
   * wait}.
   */
  public synchronized Verdict timedOut(M member, Timeout timeout, long nowNanos) {
    MemberState<M> state = members.get(member);
    if (state == null) {
      return Verdict.SLOW;
    }
    troubleNanos = nowNanos;
    if (mayWait() && isBusy(state, timeout, nowNanos)) {
      return Verdict.BUSY;
    }
    pastFirstAttempt = true;
    lastTimedOut = state;
    unverified.remove(member);
    if (timeout.last()) {
      // The request has used up its total timeout, and fails. Prefer other members for a while.
      // Otherwise, if the application retries the request, each retry might go to this same member
      // and time out too.
      state.avoidedEndNanos = nowNanos + RECENT_NANOS;
    } else {
      failed(state, nowNanos);
    }
    if (state.respondedNanos - timeout.beganNanos() > 0) {
      return Verdict.SLOW;
    }
    state.silentEndNanos = nowNanos + RECENT_NANOS;
    abandoned.add(member);
    return Verdict.SILENT;
  }

  /**
   * Returns whether a timeout is probably due to load rather than a failure: the member has shown
   * progress recently, or has had the request for less than half of the timeout.
   */
  private boolean isBusy(MemberState<M> state, Timeout timeout, long nowNanos) {
    if (state.connection != MemberEvent.CONNECTED) {
      boolean usedUpRequest = timeout.last() && unverified.contains(state.member);
      return isPatient() && state.isConnecting(nowNanos) && !usedUpRequest;
    }
    long hadNanos = Math.min(nowNanos - timeout.beganNanos(), nowNanos - state.connectionNanos);
    // Limit how long the client waits for a busy member, so that time is left to renew the
    // application's lease at another one. The limit is RENEWED_NANOS, counted from the start of the
    // attempt or from the member's last successful lease renewal, whichever is later.
    boolean brief = Math.min(hadNanos, nowNanos - state.renewedNanos) < RENEWED_NANOS;
    return (brief && state.busyEndNanos - nowNanos > 0) || hadNanos < timeout.allowedNanos() / 2;
  }

  /**
   * Returns whether the client may wait for a busy member instead of failing over. Waiting saves
   * another member the cost of a TLS handshake. It is allowed only with {@link Balancing#STICKY}
   * balancing, and only while the client holds no lease that a late renewal would lose.
   */
  public synchronized boolean mayWait() {
    return balancing == Balancing.STICKY && expiringLeases == 0;
  }

  // The following methods choose the member for a request.

  /**
   * Chooses one of the best-ranked members that are not in a backoff. If all are, returns the
   * member whose backoff ends first, with the time to wait.
   */
  public synchronized Choice<M> choose(long nowNanos) {
    List<MemberState<M>> best = best(nowNanos);
    if (best.isEmpty()) {
      return soonest(nowNanos);
    }
    MemberState<M> chosen =
        switch (balancing) {
          case FIRST -> best.get(0);
          case ROUND_ROBIN -> nextOf(best);
          case STICKY -> keepOneOf(best, nowNanos);
        };
    return new Choice<>(chosen.member, 0);
  }

  private List<MemberState<M>> best(long nowNanos) {
    List<MemberState<M>> best = new ArrayList<>(members.size());
    long bestRank = Long.MAX_VALUE;
    for (MemberState<M> state : members.values()) {
      long rank = rank(state, nowNanos);
      if (state.waitNanos(nowNanos) == 0 && rank <= bestRank) {
        if (rank < bestRank) {
          best.clear();
          bestRank = rank;
        }
        best.add(state);
      }
    }
    return best;
  }

  private long rank(MemberState<M> state, long nowNanos) {
    long major = 2L * preference.tier(state.member) + (state.isAvoided(nowNanos) ? 1 : 0);
    return (major << Integer.SIZE) + preference.priority(state.member);
  }

  private MemberState<M> nextOf(List<MemberState<M>> best) {
    int total = 0;
    boolean equal = true;
    for (MemberState<M> state : best) {
      total += state.weight;
      equal &= state.weight == best.get(0).weight;
    }
    if (equal) {
      return best.get(Math.floorMod(turn++, best.size()));
    }
    int index = 0;
    for (int rest = random.nextInt(total); rest >= best.get(index).weight; index++) {
      rest -= best.get(index).weight;
    }
    return best.get(index);
  }

  private MemberState<M> keepOneOf(List<MemberState<M>> best, long nowNanos) {
    if (!best.contains(kept)) {
      if (kept != null && (kept.waitNanos(nowNanos) > 0 || kept.isAvoided(nowNanos))) {
        abandoned.add(kept.member);
      }
      kept = firstInOwnOrder(best).orElseThrow();
    }
    return kept;
  }

  private Optional<MemberState<M>> firstInOwnOrder(List<MemberState<M>> states) {
    return states.stream().min(Comparator.comparingDouble(MemberState::order));
  }

  private Choice<M> soonest(long nowNanos) {
    if (members.isEmpty()) {
      // No member is known, because the DNS lookup is still running or has found none. Make the
      // caller wait and choose again. The wait grows with the time spent without members.
      withoutMembersNanos = Optional.of(withoutMembersNanos.orElse(nowNanos));
      long waitedNanos = Math.max(0, nowNanos - withoutMembersNanos.get());
      return new Choice<>(null, Math.min(LOOKUP_NANOS_MAX, LOOKUP_NANOS_MIN + waitedNanos / 4));
    }
    return members.values().stream()
        .map(state -> new Choice<>(state.member, state.waitNanos(nowNanos)))
        .min(Comparator.comparingLong(Choice::waitNanos))
        .orElseThrow();
  }

  /**
   * Returns the one member that a connection with {@link Balancing#STICKY} balancing currently
   * uses.
   */
  public synchronized Optional<M> kept() {
    return Optional.ofNullable(kept).map(state -> state.member);
  }

  /**
   * Returns whether this member ranks at least as well as every member that is not in a backoff.
   */
  public synchronized boolean isPreferred(M member, long nowNanos) {
    MemberState<M> state = members.get(member);
    return state != null
        && best(nowNanos).stream().allMatch(one -> rank(one, nowNanos) >= rank(state, nowNanos));
  }

  /** Returns whether the member has failed, and has served nothing since. */
  public synchronized boolean isFailing(M member) {
    return members.containsKey(member) && members.get(member).failures > 0;
  }

  // The following methods move a sticky connection back to its preferred member.

  /**
   * Returns the time until the next check for moving back to the preferred member: a random time
   * between half the period and the whole period.
   */
  public synchronized long rebalancePauseNanos(long periodNanos) {
    return new Backoff(periodNanos, periodNanos).after(0, random);
  }

  /**
   * Returns the member that a connection with sticky balancing should move back to after a
   * failover. That is the first of the best-ranked members, in this client's own random order. The
   * caller sends it a test request, and then calls {@link #rebalance}.
   *
   * @param periodNanos the interval at which the caller makes this check
   * @return empty if the connection already uses that member, or has seen a failure within the last
   *     tenth of the interval
   */
  public synchronized Optional<M> rebalanceTarget(long periodNanos, long nowNanos) {
    if (kept == null || nowNanos - troubleNanos < periodNanos / 10) {
      return Optional.empty();
    }
    return firstInOwnOrder(best(nowNanos)).filter(one -> !one.equals(kept)).map(one -> one.member);
  }

  /**
   * Makes a sticky connection use {@code target}, which has just served a request. Returns the
   * members whose watch and lease streams must now move to it.
   */
  public synchronized List<M> rebalance(M target, long nowNanos) {
    if (kept != null && members.containsKey(target)) {
      abandoned.add(kept.member);
      kept = members.get(target);
      lastTimedOut = null;
    }
    return on(target, MemberEvent.SERVED, nowNanos);
  }

  // The following methods compute timeouts and pauses.

  /** Returns what is left of the member's backoff. */
  public synchronized long waitNanos(M member, long nowNanos) {
    return members.containsKey(member) ? members.get(member).waitNanos(nowNanos) : 0;
  }

  /** Returns the pause before a request is retried after a failure that no member is blamed for. */
  public synchronized long pauseNanos(int pausesBefore) {
    return timeouts.backoff().after(pausesBefore, random);
  }

  /**
   * Returns how long one attempt of a request waits to connect to a member. An urgent request waits
   * at most half of its timeout if there is another member to try.
   */
  public synchronized long connectNanos(CallKind kind, long requestNanos) {
    return kind == CallKind.URGENT && members.size() > 1
        ? Math.min(timeouts.connectNanos(), requestNanos / 2)
        : timeouts.connectNanos();
  }

  /**
   * Returns how long one attempt of a request waits for its response before the next member is
   * tried. Returns {@link Long#MAX_VALUE} if there is no other member or the request must not be
   * repeated.
   *
   * @param requestNanos the request's total timeout
   * @param timeoutsBefore how many earlier attempts of the request have timed out
   */
  public synchronized long attemptNanos(CallKind kind, long requestNanos, int timeoutsBefore) {
    if (members.size() <= 1) {
      return Long.MAX_VALUE;
    }
    return switch (kind) {
      case ONCE -> Long.MAX_VALUE;
      case REPEATABLE, QUEUED -> timeouts.attemptNanos();
      case SLOW -> timeouts.attemptNanos() << timeoutsBefore;
      case URGENT -> Math.min(timeouts.attemptNanos(), requestNanos / 2);
    };
  }

  /**
   * Returns the minimum time to wait for a response once a request has reached a member, even if
   * the usual timeout is shorter. It is 0 except for a request that waits in a queue on the member
   * ({@link CallKind#QUEUED}), because a retry would lose its position in that queue.
   */
  public synchronized long guaranteedNanos(CallKind kind) {
    return kind == CallKind.QUEUED && isPatient() ? QUEUED_NANOS : 0;
  }

  /**
   * Returns whether health checks must continue for a member that has stopped responding. The
   * client avoids such a member only for a limited time, and each check that times out extends that
   * time. Without the checks, requests would soon go to the unresponsive member again.
   */
  public synchronized boolean needsRecheck(M member, long nowNanos) {
    MemberState<M> state = members.get(member);
    return balancing != Balancing.STICKY && state != null && state.silentEndNanos - nowNanos > 0;
  }

  /**
   * Returns the time until a member has been silent for long enough to need a health check; 0 if
   * one is due now.
   */
  public synchronized long probeDueNanos(M member, long nowNanos) {
    MemberState<M> state = members.get(member);
    long silentNanos = state == null || members.size() == 1 ? 0 : nowNanos - state.respondedNanos;
    return Math.max(0, timeouts.attemptNanos() - silentNanos);
  }

  /**
   * Returns whether the client keeps waiting for a member that is slow to connect or authenticate.
   */
  public synchronized boolean isPatient() {
    return mayWait() && (pastFirstAttempt || members.size() == 1);
  }

  /** Returns whether a sticky connection is still waiting for the handshake with its member. */
  public synchronized boolean isConnecting(long nowNanos) {
    return kept != null && kept.isConnecting(nowNanos);
  }

  /**
   * Returns whether the store seems busy rather than unreachable: a member has recently accepted a
   * connection or responded, or a connection attempt may still succeed.
   */
  public synchronized boolean showsProgress(long nowNanos) {
    boolean undecided = false;
    for (MemberState<M> state : members.values()) {
      if (state.isConnecting(nowNanos)) {
        // If the connection attempt has outlasted twice the TCP connect timeout without failing,
        // the host must have accepted it, and only the handshake is slow. Count that as a sign that
        // the store is busy rather than unreachable.
        if (nowNanos - state.connectionNanos > 2 * timeouts.connectNanos()) {
          progressNanos = nowNanos;
        }
        undecided |= !state.wasUnreachable;
      }
    }
    return undecided || nowNanos - progressNanos < RECENT_NANOS;
  }
}
