package io.holdfast.server.configuration.api;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** The key ranges that a cached response was built from. Thread-safe. */
final class KeyInputs implements ResponseCache.Inputs {
  private final MemberContext member;
  private final List<KeyRange> required;
  private final List<KeyRange> unchecked;

  /** Counts the required keys, so that the caller passes the checks of an ordinary read. */
  private final TxnRequest count;

  /** The latest revision at which the keys are known to be unchanged. */
  private final AtomicLong unchangedAt;

  KeyInputs(
      MemberContext member, long revision, List<KeyRange> required, List<KeyRange> unchecked) {
    this.member = member;
    this.required = List.copyOf(required);
    this.unchecked = List.copyOf(unchecked);
    unchangedAt = new AtomicLong(revision);
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (KeyRange range : required) {
      txn.addSuccessBuilder()
          .getRequestRangeBuilder()
          .setKey(ByteString.copyFrom(range.start()))
          .setRangeEnd(ByteString.copyFrom(range.rangeEnd()))
          .setCountOnly(true);
    }
    count = txn.build();
  }

  @Override
  public List<KeyRange> required() {
    return required;
  }

  @Override
  public long heapBytes() {
    return ResponseCache.heapBytes(unchecked);
  }

  @Override
  public boolean seemUnchanged() {
    return areUnchangedAt(member.store().currentRevision());
  }

  @Override
  public CompletionStage<OptionalLong> confirm(Exchange exchange) {
    return exchange
        .callForStep(KVGrpc.getTxnMethod(), count)
        .thenApply(counted -> counted.getHeader().getRevision())
        .thenApply(
            revision -> areUnchangedAt(revision) ? OptionalLong.of(revision) : OptionalLong.empty())
        .exceptionallyCompose(
            // Separate reads name the layer that is denied, and are not limited by --max-txn-ops.
            failure ->
                Problem.isCausedBy(failure, EtcdError.PERMISSION_DENIED)
                        || Problem.isCausedBy(failure, EtcdError.TOO_MANY_OPERATIONS)
                    ? CompletableFuture.completedStage(OptionalLong.empty())
                    : CompletableFuture.failedStage(failure));
  }

  /** Also returns false if a compaction may have removed a deletion from the key index. */
  private boolean areUnchangedAt(long revision) {
    long known = unchangedAt.get();
    if (revision <= known) {
      return true;
    }
    MvccStore store = member.store();
    for (KeyRange range : Iterables.concat(required, unchecked)) {
      if (store.nextChange(range, known + 1, revision + 1) <= revision) {
        return false;
      }
    }
    unchangedAt.accumulateAndGet(revision, Math::max);
    return true;
  }
}
