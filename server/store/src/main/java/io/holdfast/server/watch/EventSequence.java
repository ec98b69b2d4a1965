package io.holdfast.server.watch;

import io.holdfast.server.mvcc.EventVisitor;

/** Events in revision order that can be read more than once, one at a time. */
public interface EventSequence {
  /**
   * Shows the events from a position on; 0 is the start.
   *
   * @throws io.holdfast.server.error.StoreException COMPACTED, where they are read from the store
   */
  void scan(int fromPosition, EventVisitor visitor);
}
