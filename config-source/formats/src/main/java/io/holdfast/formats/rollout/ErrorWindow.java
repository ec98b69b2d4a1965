package io.holdfast.formats.rollout;

import java.util.stream.Stream;

/**
 * The errors of a selected instance in one stage of a rollout. The instance only notices that they
 * may have risen; the leader then asks for the counts, and decides.
 *
 * @param before the counts before the stage; none if the instance has started with the change
 * @param recent the latest counts since then
 * @param risingFor for how many more intervals the instance reports a possible rise
 */
public record ErrorWindow(ErrorCounts before, ErrorCounts recent, int risingFor) {
  /** The length of a past that is long enough to be compared with: one minute. */
  public static final int PAST_INTERVALS_MIN = 12;

  public static ErrorWindow after(ErrorCounts before) {
    return new ErrorWindow(before, ErrorCounts.NONE, 0);
  }

  /**
   * Appends an interval. A possible rise is reported for at least three minutes, so that errors
   * that come and go do not cause a report each time.
   */
  public ErrorWindow plus(int logged, int failed, int requests) {
    ErrorCounts next = recent.plus(logged, failed, requests);
    boolean rises =
        Stream.of(ErrorCounts.Kind.values())
            .map(kind -> ErrorBaseline.of(kind, before).paddedTo(PAST_INTERVALS_MIN))
            .anyMatch(usual -> usual.mayBeExceededBy(next));
    return new ErrorWindow(
        before, next, rises ? ErrorCounts.INTERVALS_MAX : Math.max(0, risingFor - 1));
  }

  public boolean isRising() {
    return risingFor > 0;
  }
}
