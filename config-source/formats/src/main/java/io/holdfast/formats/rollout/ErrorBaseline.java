package io.holdfast.formats.rollout;

import io.holdfast.formats.rollout.ErrorCounts.Kind;
import java.util.Collections;
import java.util.List;

/**
 * The usual errors of one kind, with which an instance's recent errors are compared. An interval is
 * <i>bad</i> if it has more errors than {@code limit}. Only the share of bad intervals is compared,
 * so a burst counts for its duration and not for its size.
 *
 * @param limit twice the errors of the median interval. Without counts of requests it is four times
 *     as many, because a change of traffic cannot be allowed for
 * @param bad how many of the baseline's own intervals are bad
 */
public record ErrorBaseline(Kind kind, int intervals, long requests, long limit, int bad) {
  /** The bad intervals that a burst of 15 s can cause. */
  private static final int BURST_INTERVALS = 4;

  private static final int POSSIBLE_INTERVALS_MIN = 2;
  private static final double POSSIBLE_EVIDENCE = 0.7;

  /** After this many good intervals in a row, a rise that was only possible is over. */
  private static final int CALM_INTERVALS = 6;

  /** The intervals at the end of a past that show whether errors were high at that moment. */
  private static final int EPISODE_INTERVALS = 3;

  /**
   * The most that more traffic can weaken a baseline without errors. With no such limit, an
   * instance that was idle before a change could fail every request after it.
   */
  private static final double TRAFFIC_FACTOR_MAX = 4;

  public static ErrorBaseline of(Kind kind, ErrorCounts counts) {
    List<Integer> sorted = counts.of(kind).stream().sorted().toList();
    long factor = ErrorCounts.sum(counts.requests()) > 0 ? 2 : 4;
    return withLimit(kind, counts, sorted.isEmpty() ? 0 : factor * sorted.get(sorted.size() / 2));
  }

  /**
   * Returns the baseline of an instance's past. If that ends in an outage, the outage's errors
   * count as usual, so that a change is not blamed for what began before it.
   */
  public static ErrorBaseline ofPast(Kind kind, ErrorCounts counts) {
    ErrorBaseline usual = of(kind, counts);
    List<Integer> end = counts.last(EPISODE_INTERVALS).of(kind);
    return 2 * countAbove(end, (double) usual.limit) > EPISODE_INTERVALS
        ? withLimit(kind, counts, 2L * Collections.max(end))
        : usual;
  }

  private static ErrorBaseline withLimit(Kind kind, ErrorCounts counts, long limit) {
    return new ErrorBaseline(
        kind,
        counts.intervals(),
        ErrorCounts.sum(counts.requests()),
        limit,
        countAbove(counts.of(kind), (double) limit));
  }

  /** Returns a copy with further good intervals, if it has fewer than {@code intervalsMin}. */
  ErrorBaseline paddedTo(int intervalsMin) {
    return new ErrorBaseline(kind, Math.max(intervals, intervalsMin), requests, limit, bad);
  }

  /** Whether the errors are high enough, and recent enough, to be worth watching for longer. */
  public boolean mayBeExceededBy(ErrorCounts recent) {
    double traffic = trafficFactor(recent);
    int seen = badIn(recent);
    return seen >= POSSIBLE_INTERVALS_MIN
        && countAbove(recent.last(CALM_INTERVALS).of(kind), limit * traffic) > 0
        && evidence(seen, recent.intervals(), traffic) >= POSSIBLE_EVIDENCE;
  }

  public int badIn(ErrorCounts recent) {
    return countAbove(recent.of(kind), limit * trafficFactor(recent));
  }

  /** Returns the {@link #evidence} for a rise that remains if one burst is disregarded. */
  public double evidenceBeyondABurst(ErrorCounts recent) {
    int seen = badIn(recent) - BURST_INTERVALS;
    return seen <= 0
        ? 0
        : evidence(seen, recent.intervals() - BURST_INTERVALS, trafficFactor(recent));
  }

  /** Returns how many times more errors are to be expected because there are more requests. */
  private double trafficFactor(ErrorCounts recent) {
    double rate = (double) ErrorCounts.sum(recent.requests()) / Math.max(1, recent.intervals());
    double factor = Math.max(1, rate * intervals / Math.max(1, requests));
    return limit == 0 && bad == 0 ? Math.min(factor, TRAFFIC_FACTOR_MAX) : factor;
  }

  /**
   * Returns the log-likelihood ratio for "the share of bad intervals is higher than in the
   * baseline" against "it is the same". It is 0 if the share is not higher.
   */
  private double evidence(int seen, int total, double traffic) {
    double usualTotal = Math.max(bad, intervals / traffic);
    return seen * usualTotal <= (double) bad * total
        ? 0
        : logLikelihood(seen, total)
            + logLikelihood(bad, usualTotal)
            - logLikelihood(seen + bad, total + usualTotal);
  }

  private static double logLikelihood(double hits, double total) {
    return hits == 0 || hits >= total
        ? 0
        : hits * Math.log(hits / total) + (total - hits) * Math.log(1 - hits / total);
  }

  private static int countAbove(List<Integer> counts, double limit) {
    return (int) counts.stream().filter(count -> count > limit).count();
  }
}
