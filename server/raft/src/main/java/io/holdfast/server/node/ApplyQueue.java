package io.holdfast.server.node;

import io.holdfast.server.node.port.NodePorts;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Applies committed entries without letting heartbeats stop. Within turns only.
 *
 * <p>A network thread that runs a turn applies only entries that are known to be quick: while it
 * works, it sends nothing. The others wait here for the loop's own thread, which goes on sending
 * heartbeats, or a follower's responses to them, however long an entry takes.
 */
final class ApplyQueue {
  private final NodePorts ports;
  private final long intervalNanos;
  private final Supplier<List<Message>> heartbeats;
  private final Consumer<List<Entry>> applied;
  private List<Entry> waiting = List.of();

  /** When heartbeats last left, from here or by a tick. */
  private long heardNanos;

  /**
   * Creates an empty queue.
   *
   * @param heartbeats what tells the others that this member is alive
   * @param applied told of each stretch of entries that was applied
   */
  ApplyQueue(
      NodePorts ports,
      long intervalNanos,
      Supplier<List<Message>> heartbeats,
      Consumer<List<Entry>> applied) {
    this.ports = ports;
    this.intervalNanos = intervalNanos;
    this.heartbeats = heartbeats;
    this.applied = applied;
    heardNanos = ports.clock().nanoTime();
    ports.stateMachine().onProgress(this::sendHeartbeatsIfLate);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Takes the next committed entries, and applies those that this thread may. */
  void add(List<Entry> committed, boolean onOwnThread) {
    if (committed.isEmpty()) {
      return;
    }
    if (!waiting.isEmpty()) {
      waiting.addAll(committed);
    } else if (onOwnThread) {
      apply(committed);
    } else {
      int count = ports.stateMachine().applyQuick(committed);
      if (count < committed.size()) {
        waiting = new ArrayList<>(committed.subList(count, committed.size()));
      }
      if (count > 0) {
        applied.accept(committed.subList(0, count));
      }
    }
  }

  /** Applies all that waits. */
  void drain() {
    if (!waiting.isEmpty()) {
      List<Entry> entries = waiting;
      waiting = List.of();
      apply(entries);
    }
  }

  private void apply(List<Entry> entries) {
    ports.stateMachine().apply(entries);
    applied.accept(entries);
  }

  /**
   * The core is about to tick, and a leader to send its heartbeats.
   *
   * @return whether two intervals have passed without any
   */
  boolean ticks(long nowNanos) {
    boolean late = nowNanos - heardNanos >= 2 * intervalNanos;
    heardNanos = nowNanos;
    return late;
  }

  private void sendHeartbeatsIfLate() {
    long now = ports.clock().nanoTime();
    if (now - heardNanos >= intervalNanos + intervalNanos / 2) {
      heardNanos = now;
      heartbeats.get().forEach(ports.transport()::send);
    }
  }
}
