package io.holdfast.server.logging;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;

/**
 * Counts durations in buckets with inclusive upper bounds; the last bucket takes the rest.
 * Recording takes no lock and makes no garbage. Thread-safe; a reading taken during recordings may
 * miss the newest of them.
 */
public final class DurationHistogram {
  private final long[] boundsNanos;
  private final LongAdder[] counts;
  private final LongAdder sumNanos = new LongAdder();

  private DurationHistogram(LongStream boundsNanos) {
    this.boundsNanos = boundsNanos.toArray();
    counts = new LongAdder[this.boundsNanos.length + 1];
    for (int i = 0; i < counts.length; i++) {
      counts[i] = new LongAdder();
    }
  }

  /**
   * @param smallestMillis the first bound; as in etcd, each further one is twice the one before
   * @param bounds how many there are
   */
  public static DurationHistogram ofMillis(long smallestMillis, int bounds) {
    return ofMicros(TimeUnit.MILLISECONDS.toMicros(smallestMillis), bounds);
  }

  /**
   * @param smallestMicros the first bound; as in etcd, each further one is twice the one before
   * @param bounds how many there are
   */
  public static DurationHistogram ofMicros(long smallestMicros, int bounds) {
    long smallestNanos = TimeUnit.MICROSECONDS.toNanos(smallestMicros);
    return new DurationHistogram(LongStream.range(0, bounds).map(step -> smallestNanos << step));
  }

  /** With the buckets that gRPC dashboards expect. */
  public static DurationHistogram ofGrpc() {
    return new DurationHistogram(
        LongStream.of(5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000)
            .map(TimeUnit.MILLISECONDS::toNanos));
  }

  /** Records one duration in nanoseconds. */
  public void accept(long nanos) {
    int bucket = 0;
    while (bucket < boundsNanos.length && nanos > boundsNanos[bucket]) {
      bucket++;
    }
    counts[bucket].increment();
    sumNanos.add(nanos);
  }

  /** The buckets' upper bounds in seconds; the last one has none. */
  public double[] boundsSeconds() {
    double[] bounds = new double[counts.length];
    for (int i = 0; i < bounds.length - 1; i++) {
      bounds[i] = boundsNanos[i] / 1e9;
    }
    bounds[bounds.length - 1] = Double.POSITIVE_INFINITY;
    return bounds;
  }

  /** How many durations fell into each bucket or one below it. */
  public long[] cumulativeCounts() {
    long[] cumulative = new long[counts.length];
    long total = 0;
    for (int i = 0; i < counts.length; i++) {
      total += counts[i].sum();
      cumulative[i] = total;
    }
    return cumulative;
  }

  public double sumSeconds() {
    return sumNanos.sum() / 1e9;
  }
}
