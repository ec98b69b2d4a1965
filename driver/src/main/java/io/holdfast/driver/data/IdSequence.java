package io.holdfast.driver.data;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.shared.internal.Threads;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Numbers that no other process gets, from 1 on. Thread-safe.
 *
 * <p>They are taken from the store in blocks, so that only one call in a block asks it. The numbers
 * of one instance grow; those of several instances do not come in the order of time. What is left
 * of a block when its process ends is skipped, at most one block for each instance, and so may be a
 * block whose answer was lost. A store that is restored from a backup gives numbers out again that
 * were taken after the backup.
 */
public final class IdSequence {
  /** Numbers up to {@code last}, which nobody else has. */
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
   * The sequence in {@code key}, which is a {@link Counter} of the numbers given out. Asks nothing
   * of the store.
   *
   * @param blockSize how many numbers to take at once; each instance may have its own
   */
  public static IdSequence of(Connection connection, String key, int blockSize) {
    if (blockSize < 1) {
      throw HoldfastException.invalidArgument(
          "the block size must be at least 1, but is " + blockSize);
    }
    return new IdSequence(connection, Counter.of(connection, key), blockSize);
  }

  /**
   * The next number. Blocks only if a new block is needed; after a failure it can be called again.
   *
   * @throws HoldfastException if a new block is needed and the store does not give one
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
      // Others may have fetched the next one meanwhile.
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
