package io.holdfast.server.configuration.change;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The deadline at which a temporary change is undone, and how far restoring the previous values has
 * got. It is part of a stored record.
 *
 * @param durationMillis measured from the publication; 0 for a permanent change
 * @param dueMillis when the change is to be undone, by the clock of the member that published it; 0
 *     before it is published
 * @param detail why the restore fails, what it has left unchanged, or who has cancelled it
 */
public record Deadline(long durationMillis, State state, long dueMillis, String detail) {
  private static final long DURATION_MILLIS_MIN = 1_000;
  private static final long DURATION_MILLIS_MAX = Duration.ofDays(30).toMillis();
  private static final int DETAIL_CHARS_MAX = 1_000;

  /** The value for a permanent change, which has no deadline. */
  public static final Deadline NONE = new Deadline(0, State.UNPUBLISHED, 0, "");

  /**
   * How far restoring the previous values has got. The leader retries a failing restore until it
   * succeeds or is cancelled.
   */
  public enum State {
    UNPUBLISHED,
    PENDING,
    FAILING,
    RESTORED,
    CANCELLED
  }

  /**
   * Returns the deadline of a new draft. Throws INVALID_ROLLOUT if the duration is out of range.
   */
  public static Deadline after(long durationMillis) {
    if (durationMillis < DURATION_MILLIS_MIN || durationMillis > DURATION_MILLIS_MAX) {
      throw Change.invalid("a temporary change must last between one second and 30 days");
    }
    return new Deadline(durationMillis, State.UNPUBLISHED, 0, "");
  }

  public boolean exists() {
    return durationMillis > 0;
  }

  /** Whether the leader has yet to restore the previous values. */
  public boolean isPending() {
    return state == State.PENDING || state == State.FAILING;
  }

  /** Returns the deadline with its countdown started, unless it has started before. */
  public Deadline published(long nowMillis) {
    return exists() && state == State.UNPUBLISHED
        ? new Deadline(durationMillis, State.PENDING, nowMillis + durationMillis, "")
        : this;
  }

  public Deadline in(State next, String why) {
    return new Deadline(durationMillis, next, dueMillis, Texts.shortened(why, DETAIL_CHARS_MAX));
  }

  /** Returns the duration for messages, such as 1h30m. */
  public String describeDuration() {
    return Texts.duration(durationMillis);
  }

  /**
   * Formats the time at which the temporary change is undone, such as {@code 2026-05-01T12:00:00Z}.
   */
  public String describeDue() {
    return Instant.ofEpochMilli(dueMillis).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
