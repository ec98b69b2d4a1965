package io.holdfast.server.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the calls that are open at once: each takes heap, however small its messages. Thread-safe.
 */
public final class OpenCalls {
  /** What gRPC and the member keep for a call, measured with idle watch streams. */
  public static final long CALL_BYTES = 4 << 10;

  /** How long a call stays open, and which room it uses. */
  public enum Kind {
    /** One request and its response. */
    REQUEST,
    /** A watch, or a wait for a lock or an election. These share the room of the watchers. */
    WATCH,
    /** Other streams have a little more, so that watchers cannot keep leases from being renewed. */
    STREAM
  }

  private final AtomicLong requestBytes = new AtomicLong();
  private final AtomicLong streamBytes = new AtomicLong();
  private volatile long requestBytesMax = Long.MAX_VALUE;
  private volatile long watchBytesMax = Long.MAX_VALUE;
  private volatile long streamBytesMax = Long.MAX_VALUE;

  /**
   * Adjusts the limits.
   *
   * @param residentBytes what the key index, the leases, the watchers and the streams take
   */
  public void limit(MemoryPlan plan, long residentBytes, long watcherBytes) {
    requestBytesMax = plan.budgetBytes(residentBytes) / 3 * 2;
    watchBytesMax = plan.watcherBytes() - watcherBytes;
    streamBytesMax = watchBytesMax + plan.watcherBytes() / 8;
  }

  /**
   * Counts a call if there is room for it.
   *
   * @param crowded whether its connection has many open calls: then it leaves an eighth to others
   */
  public boolean tryOpen(Kind kind, boolean crowded) {
    long max =
        switch (kind) {
          case REQUEST -> requestBytesMax;
          case WATCH -> watchBytesMax;
          case STREAM -> streamBytesMax;
        };
    if (bytesOf(kind).addAndGet(CALL_BYTES) > (crowded ? max - max / 8 : max)) {
      close(kind);
      return false;
    }
    return true;
  }

  /** A call that was counted has ended. */
  public void close(Kind kind) {
    bytesOf(kind).addAndGet(-CALL_BYTES);
  }

  /** What the open streams take. */
  public long streamBytes() {
    return streamBytes.get();
  }

  /** Whether the open streams have taken three quarters of their room. */
  public boolean isShortOfStreams() {
    return streamBytes.get() > watchBytesMax / 4 * 3;
  }

  private AtomicLong bytesOf(Kind kind) {
    return kind == Kind.REQUEST ? requestBytes : streamBytes;
  }
}
