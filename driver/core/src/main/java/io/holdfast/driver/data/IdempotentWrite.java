package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Operation;
import io.holdfast.driver.OperationResult;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Performs writes that take effect at most once, even if a response is lost.
 *
 * <p>Each write is conditional on the observed state of a key, so it is safe to retry: at most one
 * attempt finds the key unchanged. If a retry finds the key changed, an earlier attempt may be the
 * cause. To decide that, every write also stores a random signature in a second key, in the same
 * revision. The signature at the first revision that changed the key identifies the writer.
 *
 * <p>The condition "the key does not exist" needs more care. If a retry creates the key and someone
 * deletes it, a delayed first attempt could create it again. Such a write therefore also requires
 * that another, existing key is unchanged: the <em>fence</em>. Each retry rewrites the fence with
 * the same value, which makes the delayed attempt fail.
 */
final class IdempotentWrite {
  /**
   * Limits the retries of a write whose response was lost. Each may take a full request timeout.
   */
  private static final int ATTEMPTS_MAX = 3;

  /**
   * The observed state of a key.
   *
   * @param key the key
   * @param stored its value and metadata, if it existed
   * @param revision the store revision of the read
   */
  record Seen(Bytes key, Optional<KeyValue> stored, long revision) {
    static Seen of(Bytes key, OperationResult read, long revision) {
      return new Seen(key, ((RangeResult) read).keyValues().stream().findFirst(), revision);
    }

    long modRevision() {
      return stored.map(KeyValue::modRevision).orElse(0L);
    }
  }

  /**
   * The outcome of a write.
   *
   * @param revision the revision of the write; empty if it did not take effect, and never will
   * @param now the current state of the key, if the write did not take effect
   */
  record Outcome(OptionalLong revision, Optional<Seen> now) {}

  private final Connection connection;
  private final Bytes signatureKey;

  IdempotentWrite(Connection connection, Bytes signatureKey) {
    this.connection = connection;
    this.signatureKey = signatureKey;
  }

  /** Reads the current state of a key. */
  Seen see(Bytes key) {
    Threads.checkMayBlock(connection);
    return at(0, key);
  }

  /**
   * Performs a write if the key is still in the state {@code seen}.
   *
   * @param write the operations, which must modify that key
   * @throws HoldfastException whose {@code outcomeUnknown} is true only if the retries got no
   *     response either, or if the history needed to determine the outcome was compacted
   */
  Outcome apply(Seen seen, Operation... write) {
    return apply(seen, List.of(), Optional.empty(), write);
  }

  /**
   * Performs a transactional write on two conditions: one key is unchanged, and another does not
   * exist. Each retry rewrites the first key, which changes its revision. A delayed earlier attempt
   * then fails its condition, and cannot take effect afterwards.
   *
   * @param seen the observed state of whichever of the two keys the write modifies
   * @param fence the key that must be unchanged, as it was read
   * @param missing the key that must not exist
   */
  Outcome applyFenced(Seen seen, KeyValue fence, Bytes missing, Operation... write) {
    Compare further = seen.key().equals(missing) ? unchanged(fence) : Compare.missing(missing);
    return apply(seen, List.of(further), Optional.of(fence), write);
  }

  private Outcome apply(
      Seen seen, List<Compare> further, Optional<KeyValue> fence, Operation... write) {
    Threads.checkMayBlock(connection);
    Bytes signature = Bytes.utf8(UUID.randomUUID().toString());
    List<Compare> conditions = new ArrayList<>();
    conditions.add(Compare.unchangedSince(seen.key(), seen.modRevision()));
    conditions.addAll(further);
    TxnRequest first =
        new TxnRequest(conditions, List.of(write), List.of(read(seen.key()), read(signatureKey)))
            .then(PutRequest.of(signatureKey, signature));
    TxnRequest retry = fence.map(key -> fencing(first, key, seen)).orElse(first);
    boolean doubtful = false;
    for (int attempt = 1; ; attempt++) {
      try {
        TxnResult result = Calls.answer(connection.async().txn(doubtful ? retry : first));
        if (result.succeeded()) {
          return new Outcome(OptionalLong.of(result.revision()), Optional.empty());
        }
        Seen now = Seen.of(seen.key(), result.results().get(0), result.revision());
        Seen signed = Seen.of(signatureKey, result.results().get(1), result.revision());
        OptionalLong earlier = doubtful ? find(seen, now, signed, signature) : OptionalLong.empty();
        return new Outcome(earlier, Optional.of(now));
      } catch (HoldfastException failed) {
        if (!failed.outcomeUnknown() || attempt == ATTEMPTS_MAX) {
          throw doubtful
              ? Failures.with(
                  failed,
                  "the response to a write of "
                      + seen.key()
                      + " was lost, and checking its outcome failed: "
                      + failed.getMessage(),
                  true)
              : failed;
        }
        doubtful = true;
      }
    }
  }

  /**
   * Extends a retry so that it also rewrites the {@code fence} key, whether or not its conditions
   * hold. A delayed earlier attempt is conditional on that key, so it can no longer succeed.
   */
  private static TxnRequest fencing(TxnRequest request, KeyValue fence, Seen seen) {
    PutRequest touch = PutRequest.of(fence.key(), Bytes.EMPTY).keepingValue().keepingLease();
    TxnRequest fenced = request.otherwise(TxnRequest.when(unchanged(fence)).then(touch));
    return fence.key().equals(seen.key()) ? fenced : fenced.then(touch);
  }

  private static Compare unchanged(KeyValue stored) {
    return Compare.unchangedSince(stored.key(), stored.modRevision());
  }

  /**
   * Returns the revision at which an earlier attempt of a write took effect although its response
   * was lost; empty if no attempt did. Every write also stores a random signature in a separate
   * key, which shows who wrote a revision.
   *
   * @param seen the state of the target key before the write
   * @param now the current state of the target key
   * @param lastSignature the current state of the key that holds the signature
   * @param signature the signature of the write to look for
   */
  private OptionalLong find(Seen seen, Seen now, Seen lastSignature, Bytes signature) {
    if (isSigned(lastSignature, signature)) {
      return OptionalLong.of(lastSignature.modRevision());
    }
    if (now.modRevision() == seen.modRevision()) {
      return OptionalLong.empty();
    }
    if (seen.stored().isEmpty()) {
      // The key did not exist before this write, so check first whether this write created it. The
      // binary search below could miss that revision if other clients had created and deleted the
      // key in between.
      long created = now.stored().orElseThrow().createRevision();
      if (isSignedAt(created, signature)) {
        return OptionalLong.of(created);
      }
    }
    // Find the first revision that changed the key, to check whether this write made it. A binary
    // search works because a changed key never returns to its old mod revision.
    long unchanged = seen.revision();
    long changed = now.stored().map(KeyValue::modRevision).orElse(now.revision());
    while (changed - unchanged > 1) {
      long middle = unchanged + (changed - unchanged) / 2;
      if (at(middle, seen.key()).modRevision() == seen.modRevision()) {
        unchanged = middle;
      } else {
        changed = middle;
      }
    }
    return isSignedAt(changed, signature) ? OptionalLong.of(changed) : OptionalLong.empty();
  }

  private boolean isSignedAt(long revision, Bytes signature) {
    Seen signed = at(revision, signatureKey);
    return signed.modRevision() == revision && isSigned(signed, signature);
  }

  private static boolean isSigned(Seen signed, Bytes signature) {
    return signed.stored().map(KeyValue::value).equals(Optional.of(signature));
  }

  /** Reads a key at a revision, or at the latest revision if that is 0. */
  private Seen at(long revision, Bytes key) {
    RangeResult found = Calls.answer(connection.async().range(read(key).atRevision(revision)));
    return Seen.of(key, found, found.revision());
  }

  private static RangeRequest read(Bytes key) {
    return RangeRequest.of(KeyRange.single(key)).consistency(Consistency.LINEARIZABLE);
  }
}
