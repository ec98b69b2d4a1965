package io.holdfast.server.mvcc;

/** Sees events one at a time, in order. */
@FunctionalInterface
public interface EventVisitor {
  /**
   * Visits one event.
   *
   * @param position the event's position, from which a later scan can resume with this event
   * @return whether to continue
   */
  boolean visit(int position, Event event);
}
