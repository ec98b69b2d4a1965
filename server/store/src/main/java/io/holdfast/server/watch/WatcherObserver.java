package io.holdfast.server.watch;

import io.holdfast.server.mvcc.KeyRange;

/** Is told of watchers that come and go. Under the hub's lock: must be quick and not call back. */
public interface WatcherObserver {
  /** Nobody is told. */
  WatcherObserver NOBODY =
      new WatcherObserver() {
        @Override
        public void began(KeyRange range) {
          // Nobody counts.
        }

        @Override
        public void ended(KeyRange range) {
          // Nobody counts.
        }
      };

  void began(KeyRange range);

  void ended(KeyRange range);
}
