package io.holdfast.server.mvcc;

import java.util.List;

/**
 * All that one revision changed: the unit of atomicity that watchers are promised.
 *
 * @param revision the main revision
 * @param events in the order of the operations inside it; read only. Empty for a large revision,
 *     whose events are read from the store one at a time ({@link MvccStore#scanRevision})
 */
public record CommittedRevision(long revision, List<Event> events) {
  /** A revision whose events do not fit into {@link MvccOptions#largeRevisionBytes}. */
  public static CommittedRevision large(long revision) {
    return new CommittedRevision(revision, List.of());
  }

  public boolean isLarge() {
    return events.isEmpty();
  }
}
