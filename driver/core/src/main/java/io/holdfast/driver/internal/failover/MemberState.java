package io.holdfast.driver.internal.failover;

import java.util.concurrent.TimeUnit;

/**
 * What {@link FailoverPolicy} remembers about one member: its connection state, failures and recent
 * responses.
 */
final class MemberState<M> {
  /** For how long a member may keep a new connection waiting for its handshake. */
  private static final long CONNECTING_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  final M member;

  /**
   * An exponentially distributed random number, drawn once for this member. The client sorts
   * members by this number divided by their load-balancing weight. Each client thus prefers the
   * members in its own random order.
   */
  private final double draw;

  int weight;

  /** The latest connection event: connecting, connected or disconnected. */
  MemberEvent connection = MemberEvent.DISCONNECTED;

  long connectionNanos;
  long respondedNanos;
  long renewedNanos;

  /** Whether the last attempt to connect has timed out. */
  boolean wasUnreachable;

  int failures;
  long backoffEndNanos;

  /**
   * Until this time, a timeout is attributed to load rather than a failure, because the member has
   * recently shown progress.
   */
  long busyEndNanos;

  /** Until this time, or until the member responds, other members are preferred. */
  long silentEndNanos;

  /** Until this time, other members are preferred even if this one responds. */
  long avoidedEndNanos;

  MemberState(M member, double draw, long nowNanos) {
    this.member = member;
    this.draw = draw;
    connectionNanos = nowNanos;
    respondedNanos = nowNanos;
    renewedNanos = nowNanos;
    busyEndNanos = nowNanos;
    silentEndNanos = nowNanos;
    avoidedEndNanos = nowNanos;
  }

  /**
   * Returns the member's sort key. Across clients, each member comes first in proportion to its
   * weight.
   */
  double order() {
    return draw / Math.max(weight, Float.MIN_NORMAL);
  }

  long waitNanos(long nowNanos) {
    return failures == 0 ? 0 : Math.max(0, backoffEndNanos - nowNanos);
  }

  boolean isAvoided(long nowNanos) {
    return silentEndNanos - nowNanos > 0 || avoidedEndNanos - nowNanos > 0;
  }

  boolean isConnecting(long nowNanos) {
    return connection == MemberEvent.CONNECTING
        && nowNanos - connectionNanos < CONNECTING_NANOS_MAX;
  }

  void busyUntil(long endNanos) {
    if (endNanos - busyEndNanos > 0) {
      busyEndNanos = endNanos;
    }
  }
}
