package io.holdfast.server.undo;

/**
 * When and why a write was made, as shown in the history of an application.
 *
 * @param timeMillis the time on the clock of the member that proposed the write; 0 if unknown
 * @param message the writer's description of the change, like a commit message
 * @param origin a cause that the server adds itself, such as the rollout that the write completes
 * @param reserve whether the write is accepted even if the store is full; this is kept in the Raft
 *     log, but not in the history
 */
public record Annotation(long timeMillis, String message, String origin, boolean reserve) {
  public static final Annotation NONE = new Annotation(0, "", "");

  public static final int MESSAGE_CHARS_MAX = 1_000;

  public Annotation(long timeMillis, String message, String origin) {
    this(timeMillis, message, origin, false);
  }

  public static Annotation of(String message) {
    return message.isEmpty() ? NONE : new Annotation(0, message, "");
  }

  /** Whether this equals {@link #NONE}. */
  public boolean isEmpty() {
    return timeMillis == 0 && message.isEmpty() && origin.isEmpty() && !reserve;
  }

  public Annotation at(long millis) {
    return new Annotation(millis, message, origin, reserve);
  }

  public Annotation withReserve() {
    return new Annotation(timeMillis, message, origin, true);
  }
}
