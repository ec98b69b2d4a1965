package io.holdfast.adapters.internal;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.shared.internal.InstanceName;
import io.holdfast.driver.shared.internal.OpenRecipes;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * Records which instance may run each scheduled job, and until when. That record is called a claim,
 * and works like a lock with an expiry time. Thread-safe.
 *
 * <p>Each job has one key, which holds its claim and is changed only by compare-and-swap. The key
 * has no lease, because a claim must outlive the process that made it.
 */
public final class JobClaims {
  private static final int FAILURES_MAX = 3;
  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

  private final Connection connection;
  private final String prefix;

  /** A claim on a job, stored as the value of the job's key. The token identifies one run. */
  public record Claim(Instant from, Instant until, String token) {
    /**
     * Creates the lock record for a new run of a job, with a random token that identifies the run.
     * The lock lasts for the given period.
     */
    public static Claim of(Instant from, Instant until) {
      return new Claim(from, until, UUID.randomUUID().toString());
    }

    private Bytes encode(Optional<String> instance) {
      return Bytes.utf8(
          from
              + " "
              + until
              + " "
              + token
              + instance.map(name -> " " + InstanceName.field(name)).orElse(""));
    }
  }

  public JobClaims(Connection connection, String prefix) {
    this.connection = connection;
    this.prefix = prefix;
  }

  /**
   * Tries to store {@code wanted} as the job's claim, which lets the caller run the job. It
   * succeeds if the job has no claim yet, or if {@code isOver} says that its claim has expired.
   *
   * @param retryUntil limits retries, so that frequent jobs do not pile up in an outage
   * @return the job's claim afterwards, which is {@code wanted} if the caller may run the job
   * @throws HoldfastException with an unknown outcome if the claim may have been stored
   */
  public Claim claim(String job, Claim wanted, Instant retryUntil, Predicate<Claim> isOver) {
    return write(job, wanted, stored -> stored.map(isOver::test).orElse(true), retryUntil)
        .orElseThrow();
  }

  /**
   * Reports a skipped run if the job's last claim starts in the future, which means that a clock is
   * wrong. Does not replace the claim, because this instance's clock may be the wrong one.
   *
   * @return whether it has reported the run
   */
  public boolean reportIfInFuture(String job, Claim last, SkippedRuns skipped) {
    boolean inFuture = last.from().isAfter(Instant.now().plus(CLOCK_TOLERANCE));
    if (inFuture) {
      skipped.report(
          job,
          SkippedRuns.Reason.CLOCK,
          "its last run is dated in the future, at "
              + last.from()
              + "; correct the instances' clocks, then delete the key "
              + key(job));
    }
    return inFuture;
  }

  public String key(String job) {
    return prefix + job;
  }

  /** Changes when a held claim expires. Returns empty if another claim has replaced it. */
  public Optional<Claim> moveEnd(String job, Claim held, Instant until) {
    Claim wanted = new Claim(held.from(), until, held.token());
    return write(
            job,
            wanted,
            stored -> stored.map(Claim::token).equals(Optional.of(held.token())),
            Instant.MAX)
        .filter(wanted::equals);
  }

  /**
   * Writes a claim by compare-and-swap, and returns the job's resulting claim. A write with an
   * unknown outcome is retried even after {@code retryUntil}, because a stored claim that nobody
   * uses would block the job.
   */
  private Optional<Claim> write(
      String job, Claim wanted, Predicate<Optional<Claim>> mayReplace, Instant retryUntil) {
    Bytes key = Bytes.utf8(key(job));
    RangeRequest read = RangeRequest.of(KeyRange.single(key)).consistency(Consistency.LINEARIZABLE);
    Optional<HoldfastException> unknownOutcome = Optional.empty();
    Optional<HoldfastException> lastFailure = Optional.empty();
    int failures = 0;
    while (true) {
      try {
        RangeResult found =
            lastFailure.isEmpty() || unknownOutcome.isPresent() || retryUntil.equals(Instant.MAX)
                ? connection.range(read)
                : readAgain(read, retryUntil, lastFailure.get());
        Optional<KeyValue> stored = found.keyValues().stream().findFirst();
        Optional<Claim> current = stored.map(JobClaims::decode);
        if (current.equals(Optional.of(wanted))) {
          // An earlier attempt succeeded, but its response was lost.
          return current;
        }
        if (!mayReplace.test(current)) {
          return current;
        }
        Compare unchanged =
            Compare.unchangedSince(key, stored.map(KeyValue::modRevision).orElse(0L));
        if (connection
            .txn(
                TxnRequest.when(unchanged)
                    .then(PutRequest.of(key, wanted.encode(OpenRecipes.of(connection).instance()))))
            .succeeded()) {
          return Optional.of(wanted);
        }
      } catch (HoldfastException failure) {
        lastFailure = Optional.of(failure);
        if (failure.outcomeUnknown()) {
          unknownOutcome = Optional.of(failure);
        }
        boolean retry = unknownOutcome.isPresent() || Instant.now().isBefore(retryUntil);
        if (!retry || !failure.isTransient() || ++failures == FAILURES_MAX) {
          throw unknownOutcome.orElse(failure);
        }
      }
    }
  }

  /**
   * Repeats a failed read, and throws the earlier failure if there is no response by {@code limit}.
   * The wait is limited because a scheduler drops the runs that become due while it is blocked.
   */
  private RangeResult readAgain(RangeRequest read, Instant limit, HoldfastException earlier) {
    Future<RangeResult> result = connection.async().range(read).toCompletableFuture();
    try {
      long nanos = TimeUnit.NANOSECONDS.convert(Duration.between(Instant.now(), limit));
      return result.get(nanos, TimeUnit.NANOSECONDS);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof HoldfastException failure) {
        throw failure;
      }
      throw new IllegalStateException(failed.getCause());
    } catch (TimeoutException late) {
      throw earlier;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw earlier;
    }
  }

  private static Claim decode(KeyValue stored) {
    String[] fields = stored.value().asUtf8().split(" ", -1);
    if (fields.length < 3) {
      throw invalid(stored);
    }
    try {
      return new Claim(Instant.parse(fields[0]), Instant.parse(fields[1]), fields[2]);
    } catch (DateTimeParseException quotesTheValue) {
      throw invalid(stored);
    }
  }

  private static HoldfastException invalid(KeyValue stored) {
    return new HoldfastException(
        ErrorState.DATA_CORRUPTED, "invalid job record in " + stored.key() + "; delete the key");
  }
}
