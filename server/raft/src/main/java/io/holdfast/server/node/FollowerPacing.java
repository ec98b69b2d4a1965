package io.holdfast.server.node;

import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.node.port.Clock;
import io.holdfast.server.raft.PeerProgress;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.progress.PeerState;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Back-pressure that keeps every healthy voter within the part of the log that is in memory.
 *
 * <p>A quorum commits at the speed of its fastest members. Under large writes, a slightly slower
 * one would soon need a snapshot, and then another for what was written during the transfer. So the
 * leader holds proposals back while a voter lags too far. A voter that does not catch up in time is
 * left behind, so that it cannot stop the cluster. Used within turns, on a leader.
 */
final class FollowerPacing {
  static final long LAG_BYTES_MAX = MemoryPlan.ofProcess().catchUpBytes();

  /** Well below the request timeout. */
  static final long HOLD_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  /** The lag is measured in these units, so most turns need no look at the followers. */
  private static final long STRETCH_BYTES = LAG_BYTES_MAX / 64;

  private record Stretch(long lastIndex, long bytes) {}

  private final Clock clock;
  private final Supplier<List<PeerProgress>> progress;
  private final ArrayDeque<Stretch> stretches = new ArrayDeque<>();
  private final Set<Long> leftBehind = new HashSet<>();
  private long stretchesBytes;
  private long openBytes;

  /** A member that lacks this index lags too far. */
  private long requiredIndex;

  /** The required index at the last time when nobody had to be waited for. */
  private long clearedIndex;

  private boolean holding;
  private long holdingSinceNanos;

  FollowerPacing(Clock clock, Supplier<List<PeerProgress>> progress) {
    this.clock = clock;
    this.progress = progress;
  }

  /** Starts a leadership, in which nobody lags yet. */
  void reset() {
    stretches.clear();
    leftBehind.clear();
    stretchesBytes = 0;
    openBytes = 0;
    requiredIndex = 0;
    clearedIndex = 0;
    holding = false;
  }

  /** Records entries that the leader has appended. */
  void appended(List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      openBytes += entries.get(i).sizeBytes();
      if (openBytes >= STRETCH_BYTES) {
        stretches.addLast(new Stretch(entries.get(i).index(), openBytes));
        stretchesBytes += openBytes;
        openBytes = 0;
      }
    }
    while (stretchesBytes > LAG_BYTES_MAX) {
      Stretch oldest = stretches.removeFirst();
      stretchesBytes -= oldest.bytes();
      requiredIndex = oldest.lastIndex();
    }
  }

  /** Whether proposals must wait now. */
  boolean holds() {
    if (clearedIndex == requiredIndex) {
      return false;
    }
    Set<Long> lagging = new HashSet<>();
    for (PeerProgress peer : progress.get()) {
      if (isReplicating(peer) && peer.matchIndex() < requiredIndex) {
        lagging.add(peer.memberId());
      }
    }
    leftBehind.retainAll(lagging);
    if (!leftBehind.containsAll(lagging)) {
      long now = clock.nanoTime();
      if (!holding) {
        holding = true;
        holdingSinceNanos = now;
      }
      if (now - holdingSinceNanos < HOLD_NANOS_MAX) {
        return true;
      }
      leftBehind.addAll(lagging);
    }
    holding = false;
    clearedIndex = requiredIndex;
    return false;
  }

  /** The first entry that a paced voter still lacks; {@link Long#MAX_VALUE} without one. */
  long oldestNeededIndex() {
    return progress.get().stream()
        .filter(peer -> isReplicating(peer) && !leftBehind.contains(peer.memberId()))
        .mapToLong(peer -> peer.matchIndex() + 1)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private static boolean isReplicating(PeerProgress peer) {
    return peer.voter() && peer.recentlyActive() && peer.state() == PeerState.REPLICATE;
  }
}
