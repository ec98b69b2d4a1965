package io.holdfast.server.member.replica;

import io.holdfast.server.apply.Applier;
import io.holdfast.server.node.RaftNode;
import java.util.function.BooleanSupplier;

/**
 * Removes compacted history, writes the key index down and keeps the store's file in order: step by
 * step, so that requests need not wait.
 *
 * <p>On the loop thread.
 */
final class StoreUpkeep {
  /** Steps of removal between two commits, so that what is not yet written stays small. */
  private static final int REMOVALS_PER_COMMIT = 16;

  private final Applier applier;
  private final RaftNode node;
  private final BooleanSupplier shortOfRoom;
  private final StoreTidier tidier;
  private boolean removing;
  private boolean checkpointing;
  private boolean checkpointWaited;
  private int removals;

  /**
   * @param shortOfRoom whether the disk is short of room
   */
  StoreUpkeep(Applier applier, RaftNode node, BooleanSupplier shortOfRoom, long nowNanos) {
    this.applier = applier;
    this.node = node;
    this.shortOfRoom = shortOfRoom;
    this.tidier = new StoreTidier(applier, shortOfRoom, node::makeRecoveryPoint, nowNanos);
  }

  void ticked(long nanoTime) {
    if (!removing) {
      remove();
    }
    if (!checkpointing) {
      checkpoint();
    }
    tidier.ticked(nanoTime);
  }

  /** One step of removal; the next one waits in the mailbox behind what has come in meanwhile. */
  private void remove() {
    removing = applier.maintain();
    if (removing) {
      removals++;
      node.execute(this::remove);
    }
    if (removals > 0 && (!removing || removals >= REMOVALS_PER_COMMIT)) {
      applier.commit();
      removals = 0;
    }
  }

  /** One step of writing the key index down; what can be done without takes no room from others. */
  private void checkpoint() {
    if (shortOfRoom.getAsBoolean()) {
      applier.giveUpCheckpoint();
      checkpointing = false;
      return;
    }
    checkpointing = applier.checkpointStep();
    if (checkpointing) {
      node.execute(this::checkpoint);
    }
    boolean waits = applier.checkpointWaits();
    if (waits && !checkpointWaited) {
      node.makeRecoveryPoint();
    }
    checkpointWaited = waits;
  }
}
