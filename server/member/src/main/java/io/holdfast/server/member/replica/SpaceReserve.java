package io.holdfast.server.member.replica;

import io.holdfast.server.apply.SpaceCost;
import io.holdfast.server.member.opening.DiskSpace;
import io.holdfast.server.service.Exemption;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A small reserve of storage space for writes that must succeed while the store is full, such as
 * those that undo changes. It has three separate shares, so that one kind of write cannot use up
 * the space of another. One is for urgent writes such as rollout aborts, one for the records of
 * starting application instances, and one for the remaining writes. Thread-safe.
 */
final class SpaceReserve {
  private static final long PART_BYTES = 1 << 20;
  private static final long WRITE_BYTES_MAX = 256 << 10;

  private final DiskSpace disk;
  private final Map<Exemption, Long> usedBytes = new EnumMap<>(Exemption.class);

  SpaceReserve(DiskSpace disk) {
    this.disk = disk;
  }

  /**
   * Returns whether a write fits into the storage space that is reserved for when the store is
   * full. If so, deducts the write's size from that space.
   */
  synchronized boolean take(WriteRequest write) {
    long cost = SpaceCost.bytes(write.command());
    if (write.requester().has(Exemption.DELETION)) {
      return cost < disk.usableBytes() / SpaceKeeper.GROWTH_FACTOR_MAX;
    }
    Exemption part =
        Stream.of(Exemption.URGENT, Exemption.START)
            .filter(write.requester()::has)
            .findFirst()
            .orElse(Exemption.RESERVE);
    if (cost > WRITE_BYTES_MAX
        || cost + usedBytes.getOrDefault(part, 0L) > PART_BYTES
        || disk.usableBytes() < disk.watermarkBytes() / 2) {
      return false;
    }
    usedBytes.merge(part, cost, Long::sum);
    return true;
  }

  synchronized void refill() {
    usedBytes.clear();
  }
}
