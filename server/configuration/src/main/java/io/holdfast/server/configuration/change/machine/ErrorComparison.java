package io.holdfast.server.configuration.change.machine;

import static io.holdfast.formats.rollout.ErrorCounts.sum;

import io.holdfast.formats.rollout.ErrorBaseline;
import io.holdfast.formats.rollout.ErrorCounts;
import io.holdfast.formats.rollout.ErrorCounts.Kind;
import io.holdfast.formats.rollout.ErrorWindow;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares the errors of one selected instance with those of the others, and with its own past. A
 * rise must show against both: the others rule out an outage of all, and the past an instance that
 * always had more errors than they.
 *
 * @param recent its counts with the change
 * @param before its counts before the stage, or those of the instance that it has replaced
 * @param others the counts of instances without the change; none if there are no such instances
 */
record ErrorComparison(ErrorCounts recent, ErrorCounts before, List<ErrorCounts> others) {
  private static final int BAD_INTERVALS_MIN = 8;

  /** Without others, nothing but its length tells a rise from a short outage of all instances. */
  private static final int BAD_INTERVALS_MIN_ALONE = 12;

  // Log-likelihood ratios. Chance reaches the first in about 1 of 1,000 comparisons, and the second
  // in about 1 of 80.
  private static final double CLEAR_EVIDENCE = 5;
  private static final double SUPPORTING_EVIDENCE = 2.5;

  /** The others fail too if their share of bad intervals is this part of the instance's own. */
  private static final double OUTAGE_SHARE = 1 / 3.0;

  private static final int TRAFFIC_IMBALANCE_MAX = 10;

  /** Describes a clear rise, in words that follow the instance's name; empty if there is none. */
  Optional<String> clearRise() {
    return Stream.of(Kind.values()).filter(this::hasClearlyRisen).findFirst().map(this::describe);
  }

  /**
   * Whether a rise may still become clear. The few intervals of the others are a weak baseline, so
   * they count only for an instance without a past.
   */
  boolean isInDoubt() {
    return Stream.of(Kind.values())
        .map(kind -> others.isEmpty() || hasPast() ? ofPast(kind) : ofOthers(kind))
        .anyMatch(usual -> usual.mayBeExceededBy(recent));
  }

  private boolean hasClearlyRisen(Kind kind) {
    if (others.isEmpty()) {
      return exceeds(ofPast(kind), BAD_INTERVALS_MIN_ALONE, CLEAR_EVIDENCE);
    }
    return exceeds(ofOthers(kind), BAD_INTERVALS_MIN, CLEAR_EVIDENCE)
        && (!hasPast() || exceeds(ofPast(kind), BAD_INTERVALS_MIN, SUPPORTING_EVIDENCE))
        && !mayBeAnUnevenOutage(kind);
  }

  private boolean exceeds(ErrorBaseline usual, int badMin, double evidenceMin) {
    return usual.badIn(recent) >= badMin && usual.evidenceBeyondABurst(recent) >= evidenceMin;
  }

  /**
   * Whether the others are failing too, and this instance may only have more traffic than they.
   * With counts of requests, the baselines allow for that themselves.
   */
  private boolean mayBeAnUnevenOutage(Kind kind) {
    ErrorBaseline usual = ofPast(kind);
    ErrorCounts all = allOthers();
    double ownShare = (double) usual.badIn(recent) / recent.intervals();
    return sum(recent.requests()) == 0
        && usual.badIn(all) >= OUTAGE_SHARE * ownShare * all.intervals()
        && sum(recent.of(kind)) <= TRAFFIC_IMBALANCE_MAX * mostOfOthers(kind);
  }

  private long mostOfOthers(Kind kind) {
    return eachOther().mapToLong(one -> sum(one.of(kind))).max().orElseThrow();
  }

  private boolean hasPast() {
    return before.intervals() >= ErrorWindow.PAST_INTERVALS_MIN;
  }

  private ErrorBaseline ofPast(Kind kind) {
    return others.isEmpty() ? ErrorBaseline.ofPast(kind, before) : ErrorBaseline.of(kind, before);
  }

  private ErrorBaseline ofOthers(Kind kind) {
    return ErrorBaseline.of(kind, allOthers());
  }

  private Stream<ErrorCounts> eachOther() {
    return others.stream().map(one -> one.last(recent.intervals()));
  }

  private ErrorCounts allOthers() {
    return eachOther().reduce(ErrorCounts.NONE, ErrorCounts::followedBy);
  }

  private String describe(Kind kind) {
    String seen =
        kind == Kind.FAILED
            ? "failed " + amount(kind, recent) + " requests"
            : "logged " + amount(kind, recent) + " errors";
    return seen + " in " + duration(recent) + "; " + describeBaseline(kind);
  }

  private String describeBaseline(Kind kind) {
    if (others.isEmpty()) {
      return amount(kind, before) + " in the " + duration(before) + " before";
    }
    long most = mostOfOthers(kind);
    return "the others "
        + (kind == Kind.FAILED ? amount(kind, allOthers()) : (most == 0 ? "" : "at most ") + most);
  }

  private static String amount(Kind kind, ErrorCounts counts) {
    return sum(counts.of(kind)) + (kind == Kind.FAILED ? " of " + sum(counts.requests()) : "");
  }

  private static String duration(ErrorCounts counts) {
    return counts.intervals() * ErrorCounts.INTERVAL_SECONDS + " s";
  }
}
