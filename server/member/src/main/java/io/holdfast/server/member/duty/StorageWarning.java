package io.holdfast.server.member.duty;

import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Warns once an hour while the store is close to a limit at which it refuses puts. */
public final class StorageWarning implements Duty {
  private static final System.Logger LOGGER = System.getLogger(StorageWarning.class.getName());

  /** The share of a limit above which to warn. The alert HoldfastFillsUp has the same threshold. */
  private static final double SHARE_MAX = 0.75;

  private static final long REPEAT_NANOS = Duration.ofHours(1).toNanos();

  /**
   * The sizes of the data and of the key index, with their limits. A limit that is not positive
   * does not apply.
   */
  public record Usage(long dataBytes, long quotaBytes, long indexBytes, long indexBytesMax) {
    /**
     * Returns a warning with the nearer limit and the remedy, or empty while there is enough space.
     */
    public Optional<String> warning() {
      double data = quotaBytes > 0 ? (double) dataBytes / quotaBytes : 0;
      double index = indexBytesMax > 0 ? (double) indexBytes / indexBytesMax : 0;
      if (Math.max(data, index) <= SHARE_MAX) {
        return Optional.empty();
      }
      String use =
          data >= index
              ? "the data uses " + (int) (100 * data) + "% of --quota-backend-bytes"
              : "the key index uses " + (int) (100 * index) + "% of its share of the heap";
      return Optional.of(
          use
              + ", and puts are rejected at 100%: delete keys, shorten or remove any"
              + " --auto-compaction-retention, or raise the "
              + (data >= index ? "quota" : "heap size"));
    }
  }

  private final Supplier<Usage> usage;
  private final Consumer<String> log;
  private boolean warned;
  private long warnedNanos;

  StorageWarning(Supplier<Usage> usage, Consumer<String> log) {
    this.usage = usage;
    this.log = log;
  }

  static StorageWarning of(Replica replica) {
    MemberContext member = replica.context();
    return new StorageWarning(
        () ->
            new Usage(
                member.applier().backend().logicalBytes(),
                member.config().effectiveQuotaBytes(),
                replica.heap().indexBytes(),
                replica.heap().indexBytesMax()),
        warning -> LOGGER.log(System.Logger.Level.WARNING, warning));
  }

  @Override
  public String name() {
    return "storage warning";
  }

  @Override
  public Duration period() {
    return Duration.ofSeconds(10);
  }

  @Override
  public void run(long nowNanos) {
    if (!warned || nowNanos - warnedNanos >= REPEAT_NANOS) {
      Optional<String> warning = usage.get().warning();
      warning.ifPresent(log);
      warned = warning.isPresent();
      warnedNanos = nowNanos;
    }
  }
}
