package io.holdfast.server.node;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides whether the proposals of a single voter go to the loop's own thread, where they share a
 * sync. A network thread that runs the turn itself reads no other request meanwhile, so concurrent
 * clients look like one. Therefore a proposal is handed over now and then, to see whether others
 * follow it. Any thread.
 */
final class WriteBatching {
  /** How long one batch counts as evidence of concurrent clients. */
  static final long WINDOW_NANOS = 20_000_000;

  /** One of this many closely spaced proposals is handed over. */
  static final int PROBE_INTERVAL = 16;

  private final AtomicInteger closelySpaced = new AtomicInteger();
  private volatile long lastBatchNanos;
  private volatile long lastProposalNanos;

  WriteBatching(long nowNanos) {
    lastBatchNanos = nowNanos - WINDOW_NANOS;
    lastProposalNanos = lastBatchNanos;
  }

  /** A turn has found more than one proposal. */
  void batched(long nowNanos) {
    lastBatchNanos = nowNanos;
  }

  /** Whether the proposal that arrives now is left to the loop's own thread. */
  boolean handsOver(long nowNanos) {
    if (nowNanos - lastBatchNanos < WINDOW_NANOS) {
      return true;
    }
    boolean close = nowNanos - lastProposalNanos < WINDOW_NANOS;
    lastProposalNanos = nowNanos;
    return close && closelySpaced.incrementAndGet() % PROBE_INTERVAL == 0;
  }
}
