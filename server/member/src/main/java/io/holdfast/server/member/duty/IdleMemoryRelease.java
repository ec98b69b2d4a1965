package io.holdfast.server.member.duty;

import io.holdfast.server.member.config.Heap;
import io.holdfast.server.member.replica.MemberContext;
import java.time.Duration;

/**
 * Returns memory to the operating system while the member is idle, and grows the heap again under
 * load (ADR 50). Load is measured by the allocation rate, so every kind of work counts.
 */
final class IdleMemoryRelease implements Duty {
  /**
   * The member counts as idle while it allocates at most this many bytes per second on average,
   * which is enough for a few hundred requests.
   */
  private static final long QUIET_BYTES_MAX = 1L << 20;

  /**
   * The member counts as busy in a second in which it allocates at least this many bytes. At that
   * rate, a heap that was shrunk while idle would need two young GCs a second.
   */
  private static final long BUSY_BYTES_MIN = 8L << 20;

  private static final int TURNS_TO_REST = 30;

  /** A larger old generation is not collected at startup, because that would delay it. */
  private static final long SMALL_HEAP_BYTES = 32L << 20;

  /**
   * For how many consecutive seconds the member must be busy before the heap grows. It is more than
   * one, so that a metrics scrape or one large response does not count as load.
   */
  private static final int TURNS_TO_WORK = 2;

  /** How much a shrunken heap must have grown before another full GC is worth its pause. */
  private static final long GROWTH_BYTES_MIN = 32L << 20;

  /**
   * Limits a full GC so that its pause does not cause an election. The old generation is collected
   * only up to this many bytes for each millisecond of the election timeout. A full GC takes one or
   * two milliseconds per megabyte of live data.
   */
  private static final long BYTES_PER_TIMEOUT_MILLI = 384L << 10;

  /**
   * How many bytes of cached key values an idle member keeps in memory. That is enough for all
   * values of most configuration stores.
   */
  private static final long KEPT_VALUE_BYTES = 4L << 20;

  private final Heap heap;
  private final Runnable emptyCaches;

  /**
   * The largest old generation to collect. A GC of more could take so long that the other members
   * elect a new leader.
   */
  private final long oldBytesMax;

  private long seenBytes;
  private int busyTurns;
  private int quietTurns;
  private long quietBytes;
  private boolean narrow;
  private long narrowedToBytes;

  /**
   * Creates the task.
   *
   * @param heap must be at its full size
   * @param emptyCaches drops cached data that can be read from disk again
   */
  IdleMemoryRelease(Heap heap, Runnable emptyCaches, long electionTimeoutMillis) {
    this.heap = heap;
    this.emptyCaches = emptyCaches;
    oldBytesMax = electionTimeoutMillis * BYTES_PER_TIMEOUT_MILLI;
    seenBytes = heap.allocatedBytes();
  }

  static IdleMemoryRelease of(MemberContext member, Heap heap) {
    Runnable emptyCaches =
        () -> {
          member.store().forgetValuesBeyond(KEPT_VALUE_BYTES);
          member.applier().backend().dropPageCache();
        };
    return new IdleMemoryRelease(heap, emptyCaches, member.config().electionTimeoutMillis());
  }

  @Override
  public String name() {
    return "memory return";
  }

  @Override
  public Duration period() {
    return Duration.ofSeconds(1);
  }

  /**
   * Shrinks a small heap before the first client connects, so that no request waits for that full
   * GC. Otherwise each young GC under light load would copy the objects left from startup.
   */
  synchronized void afterStartup() {
    if (heap.oldBytes() <= SMALL_HEAP_BYTES && isWorthNarrowing()) {
      narrow();
      // What the startup allocated is no sign of load.
      seenBytes = heap.allocatedBytes();
      busyTurns = 0;
    }
  }

  @Override
  public synchronized void run(long nowNanos) {
    count(heap.allocatedBytes() - seenBytes);
    if (narrow && (busyTurns >= TURNS_TO_WORK || hasGrownBy(2 * GROWTH_BYTES_MIN))) {
      // Return the shrunken heap to its full size, because the member is under load or its old
      // generation has grown a lot. In the second case, do not wait for load: resizing takes a full
      // GC, whose pause gets longer with more data.
      heap.widen();
      narrow = false;
    } else if (quietTurns == TURNS_TO_REST && isWorthNarrowing()) {
      narrow();
    }
  }

  private void narrow() {
    emptyCaches.run();
    heap.narrow();
    narrow = true;
    narrowedToBytes = heap.oldBytes();
  }

  /**
   * Updates the counts of consecutive busy and idle seconds. The idle count restarts after a busy
   * second. It also restarts once the seconds counted so far have together allocated more than is
   * allowed for {@code TURNS_TO_REST} idle seconds.
   *
   * @param bytes the bytes allocated since the last run of this task, a second ago
   */
  private void count(long bytes) {
    seenBytes += bytes;
    busyTurns = bytes >= BUSY_BYTES_MIN ? busyTurns + 1 : 0;
    if (quietTurns == TURNS_TO_REST) {
      quietTurns = 0;
      quietBytes = 0;
    }
    quietTurns++;
    quietBytes += bytes;
    if (busyTurns > 0 || quietBytes > TURNS_TO_REST * QUIET_BYTES_MAX) {
      quietTurns = 0;
      quietBytes = 0;
    }
  }

  private boolean isWorthNarrowing() {
    return heap.oldBytes() <= oldBytesMax && (!narrow || hasGrownBy(GROWTH_BYTES_MIN));
  }

  private boolean hasGrownBy(long bytes) {
    return heap.oldBytes() - narrowedToBytes >= bytes;
  }
}
