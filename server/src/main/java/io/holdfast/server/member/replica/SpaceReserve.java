package io.holdfast.server.member.replica;

import io.holdfast.server.apply.SpaceCost;
import io.holdfast.server.member.opening.DiskSpace;
import io.holdfast.server.service.Exemption;

/**
 * The room that a member gives to undo changes while the store is full. Aborts have their own part,
 * so that other writes cannot keep a rollout from ending. Thread-safe.
 */
final class SpaceReserve {
  private static final long PART_BYTES = 1 << 20;
  private static final long WRITE_BYTES_MAX = 256 << 10;

  private final DiskSpace disk;
  private long urgentBytes;
  private long otherBytes;

  SpaceReserve(DiskSpace disk) {
    this.disk = disk;
  }

  /** Returns whether the write fits, and counts it if so. */
  synchronized boolean take(WriteRequest write) {
    long cost = SpaceCost.bytes(write.command());
    boolean urgent = write.requester().has(Exemption.URGENT);
    if (cost > WRITE_BYTES_MAX
        || cost + (urgent ? urgentBytes : otherBytes) > PART_BYTES
        || disk.usableBytes() < disk.watermarkBytes() / 2) {
      return false;
    }
    urgentBytes += urgent ? cost : 0;
    otherBytes += urgent ? 0 : cost;
    return true;
  }

  synchronized void refill() {
    urgentBytes = 0;
    otherBytes = 0;
  }
}
