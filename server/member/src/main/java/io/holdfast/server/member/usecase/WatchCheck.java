package io.holdfast.server.member.usecase;

import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.watch.WatchSink;

/** Lets a feature refuse the watchers of one stream, after permissions are checked. */
public interface WatchCheck {
  /** Throws a {@code StoreException} to refuse a new watcher. */
  void admit(KeyRange range);

  /** Called when the stream has ended. */
  default void close() {}

  /** The extension that creates a {@link WatchCheck} for each watch stream. */
  interface Factory {
    WatchCheck forStream(WatchSink sink);
  }
}
