package io.holdfast.server.member.replica;

import io.holdfast.server.node.port.PreparedState;
import io.holdfast.server.node.port.ReceivedSnapshot;
import io.holdfast.server.node.port.SnapshotContent;
import io.holdfast.server.node.port.StateMachine;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.membership.ConfState;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A state machine whose commits are timed, and whose snapshots tell when they meet damage. */
public final class MeasuredState implements StateMachine {
  private final StateMachine state;
  private final LongConsumer commitNanos;
  private final Consumer<String> corruption;

  public MeasuredState(StateMachine state, LongConsumer commitNanos, Consumer<String> corruption) {
    this.corruption = corruption;
    this.state = state;
    this.commitNanos = commitNanos;
  }

  @Override
  public long appliedIndex() {
    return state.appliedIndex();
  }

  @Override
  public long appliedTerm() {
    return state.appliedTerm();
  }

  @Override
  public ConfState confState() {
    return state.confState();
  }

  @Override
  public void apply(List<Entry> committed) {
    state.apply(committed);
  }

  @Override
  public int applyQuick(List<Entry> committed) {
    return state.applyQuick(committed);
  }

  @Override
  public void onProgress(Runnable listener) {
    state.onProgress(listener);
  }

  @Override
  public void commit() {
    long start = System.nanoTime();
    state.commit();
    commitNanos.accept(System.nanoTime() - start);
  }

  @Override
  public long sync() {
    return state.sync();
  }

  @Override
  public SnapshotContent openSnapshot(ConfState confState) {
    return new GuardedContent(state.openSnapshot(confState), corruption);
  }

  @Override
  public PreparedState prepare(ReceivedSnapshot snapshot) throws IOException {
    return state.prepare(snapshot);
  }

  @Override
  public void install(PreparedState prepared) {
    state.install(prepared);
  }
}
