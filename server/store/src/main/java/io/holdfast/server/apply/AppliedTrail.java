package io.holdfast.server.apply;

/**
 * A listener for every applied command, with its caller and outcome. It is called on the event loop
 * thread, and must return quickly.
 */
@FunctionalInterface
public interface AppliedTrail {
  /** A listener that does nothing. With it, the callers of commands are not even decoded. */
  AppliedTrail NOBODY = applied -> {};

  void applied(AppliedCommand applied);

  /**
   * Called before a snapshot replaces the state. The log entries that the snapshot covers and that
   * this member has not applied are skipped, so the listener never sees them. May block on disk
   * I/O.
   */
  default void skipping(long appliedIndex, long snapshotIndex, long snapshotRevision) {}

  /**
   * Called before the state is made durable; what the listener has recorded must be durable first.
   * May be called on any thread.
   */
  default void sync() {}
}
