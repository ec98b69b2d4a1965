package io.holdfast.server.watch;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.KeyRange;
import java.util.function.Predicate;

/** A stream as whoever stands guard over it sees it: what was admitted can be taken back. */
public interface RevocableStream extends WatchStream {
  /** Creates a watcher and cancels it at once, as if the store were compacted to a revision. */
  void createCompacted(WatchRequest request, long compactRevision);

  /** Tells the sink that a watcher was not created, because its caller may not. */
  void forbid(EtcdError reason);

  /**
   * Removes the watchers of all other ranges and tells the sink of each. They are told nothing that
   * has not been handed out yet.
   *
   * @param permitted asked for each range; must be quick, the hub waits meanwhile
   */
  void keepOnly(Predicate<KeyRange> permitted, EtcdError reason);

  /** Removes all watchers, if there are any, and tells the sink that the stream is over. */
  void end(EtcdError reason);
}
