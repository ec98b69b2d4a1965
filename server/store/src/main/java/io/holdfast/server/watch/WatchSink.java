package io.holdfast.server.watch;

/**
 * The client's end of a watch stream. Implementations must not block: they are called on the thread
 * that applies entries, and by others, but never by two threads at once.
 */
public interface WatchSink {
  /**
   * Whether more can be sent without queueing without bound. While it is false, no events are
   * delivered; once it turns true, the owner calls {@link WatchStream#ready}.
   */
  boolean isReady();

  /**
   * Reserves memory for a batch, which is delivered next if there is room. If not, the sink is not
   * ready until there is.
   */
  default boolean reserve(WatchBatch batch) {
    return true;
  }

  /** The size of batch that would get memory without waiting behind other streams. */
  default long batchBytesMax() {
    return Long.MAX_VALUE;
  }

  /** Whether the client merges the stream's watchers into one watch. */
  default boolean isMerged() {
    return false;
  }

  /** Takes a message; the order of the calls is the order for the client. */
  void deliver(WatchMessage message);
}
