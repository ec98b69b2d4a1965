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
import io.holdfast.driver.TxnRequest;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Records who may run each job, and until when. Thread-safe.
 *
 * <p>A job is one key, which is changed only by compare-and-swap. It has no lease, because a claim
 * must outlive the process that made it.
 */
public final class JobClaims {
  private static final int FAILURES_MAX = 3;

  private final Connection connection;
  private final String prefix;

  /** The value of a job's key. The token identifies one run. */
  public record Claim(Instant from, Instant until, String token) {
    private Bytes encode() {
      return Bytes.utf8(from + " " + until + " " + token);
    }
  }

  public JobClaims(Connection connection, String prefix) {
    this.connection = connection;
    this.prefix = prefix;
  }

  /** Claims a job if it has no claim, or one that {@code isOver} accepts. */
  public Optional<Claim> claim(String job, Instant from, Instant until, Predicate<Claim> isOver) {
    Claim wanted = new Claim(from, until, UUID.randomUUID().toString());
    return write(job, wanted, stored -> stored.map(isOver::test).orElse(true), false);
  }

  /** Moves the end of a claim. Returns empty if another claim has replaced it. */
  public Optional<Claim> moveEnd(String job, Claim held, Instant until) {
    Claim wanted = new Claim(held.from(), until, held.token());
    return write(
        job, wanted, stored -> stored.map(Claim::token).equals(Optional.of(held.token())), true);
  }

  /** Retries only while the caller may hold the claim, which would otherwise block the job. */
  private Optional<Claim> write(
      String job, Claim wanted, Predicate<Optional<Claim>> mayReplace, boolean held) {
    Bytes key = Bytes.utf8(prefix + job);
    RangeRequest read = RangeRequest.of(KeyRange.single(key)).consistency(Consistency.LINEARIZABLE);
    boolean mayHold = held;
    int failures = 0;
    while (true) {
      try {
        Optional<KeyValue> stored = connection.range(read).keyValues().stream().findFirst();
        Optional<Claim> current = stored.map(JobClaims::decode);
        if (current.equals(Optional.of(wanted))) {
          // An earlier attempt succeeded, but its response was lost.
          return current;
        }
        if (!mayReplace.test(current)) {
          return Optional.empty();
        }
        Compare unchanged =
            Compare.unchangedSince(key, stored.map(KeyValue::modRevision).orElse(0L));
        if (connection
            .txn(TxnRequest.when(unchanged).then(PutRequest.of(key, wanted.encode())))
            .succeeded()) {
          return Optional.of(wanted);
        }
      } catch (HoldfastException failure) {
        mayHold |= failure.outcomeUnknown();
        if (!mayHold || !failure.isTransient() || ++failures == FAILURES_MAX) {
          throw failure;
        }
      }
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
