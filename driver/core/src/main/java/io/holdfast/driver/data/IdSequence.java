package io.holdfast.driver.data;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.shared.internal.Threads;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Generates IDs that are unique across processes, starting at 1. Thread-safe.
 *
 * <p>IDs are reserved in blocks, so only one call per block contacts the store. The IDs from one
 * {@code IdSequence} object increase, but those from different objects are not ordered. When a
 * process exits, the unused IDs of its blocks are skipped. A whole block may be skipped if the
 * response to its reservation was lost. A store that is restored from a backup reissues the IDs
 * that were reserved after that backup.
 */
public final class IdSequence {
  /**
   * A block of IDs that this sequence has reserved in the store.
   *
   * @param previous the ID that was handed out last; incrementing it gives the next one
   * @param last the highest ID of the block
   */
  private record Block(AtomicLong previous, long last) {}

  private final Connection connection;
  private final Counter counter;
  private final int blockSize;
  private final ReentrantLock fetching = new ReentrantLock();
  private volatile Block block = new Block(new AtomicLong(), 0);

  private IdSequence(Connection connection, Counter counter, int blockSize) {
    this.connection = connection;
    this.counter = counter;
    this.blockSize = blockSize;
  }

  /**
   * Returns the sequence stored in {@code key}, which is a {@link Counter} of the reserved IDs.
   * Does not contact the store.
   *
   * @param blockSize how many IDs to reserve at once; may differ between instances
   */
  public static IdSequence of(Connection connection, String key, int blockSize) {
    if (blockSize < 1) {
      throw HoldfastException.invalidArgument(
          "the block size must be at least 1, but is " + blockSize);
    }
    return new IdSequence(connection, Counter.of(connection, key), blockSize);
  }

  /**
   * Returns the next ID. Blocks only to reserve a new block, and can be retried after a failure.
   *
   * @throws HoldfastException if a new block is needed and cannot be reserved
   */
  public long next() {
    Block present = block;
    long number = present.previous().incrementAndGet();
    while (number > present.last()) {
      present = blockAfter(present);
      number = present.previous().incrementAndGet();
    }
    return number;
  }

  private Block blockAfter(Block used) {
    Threads.checkMayBlock(connection);
    fetching.lock();
    try {
      // Another thread may already have reserved the next block.
      if (block.last() == used.last()) {
        long last = counter.add(blockSize);
        block = new Block(new AtomicLong(last - blockSize), last);
      }
      return block;
    } finally {
      fetching.unlock();
    }
  }
}
