package io.holdfast.formats.rollout;

import java.util.ArrayList;
import java.util.List;

/**
 * What an instance has counted in consecutive intervals of {@link #INTERVAL_SECONDS}, oldest first.
 * The lists have the same length.
 *
 * @param logged the log records of the level ERROR or above
 * @param failed the HTTP responses with a status from 500 to 599
 * @param requests all HTTP responses; 0 if the application has no metrics
 */
public record ErrorCounts(List<Integer> logged, List<Integer> failed, List<Integer> requests) {
  public static final int INTERVAL_SECONDS = 5;

  /** How many intervals an instance keeps: three minutes. */
  public static final int INTERVALS_MAX = 36;

  public static final ErrorCounts NONE = new ErrorCounts(List.of(), List.of(), List.of());

  /** The two kinds of errors, which are judged separately. */
  public enum Kind {
    FAILED,
    LOGGED
  }

  public List<Integer> of(Kind kind) {
    return kind == Kind.FAILED ? failed : logged;
  }

  public int intervals() {
    return logged.size();
  }

  /** Appends an interval, and drops the oldest one beyond {@link #INTERVALS_MAX}. */
  public ErrorCounts plus(int newLogged, int newFailed, int newRequests) {
    return followedBy(new ErrorCounts(List.of(newLogged), List.of(newFailed), List.of(newRequests)))
        .last(INTERVALS_MAX);
  }

  /** Returns the intervals of both, without a limit. */
  public ErrorCounts followedBy(ErrorCounts other) {
    return new ErrorCounts(
        joined(logged, other.logged),
        joined(failed, other.failed),
        joined(requests, other.requests));
  }

  /** Returns the latest {@code count} intervals, or all if there are fewer. */
  public ErrorCounts last(int count) {
    int end = intervals();
    int start = Math.max(0, end - count);
    return new ErrorCounts(
        List.copyOf(logged.subList(start, end)),
        List.copyOf(failed.subList(start, end)),
        List.copyOf(requests.subList(start, end)));
  }

  public static long sum(List<Integer> counts) {
    return counts.stream().mapToLong(Integer::longValue).sum();
  }

  private static List<Integer> joined(List<Integer> first, List<Integer> second) {
    List<Integer> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }
}
