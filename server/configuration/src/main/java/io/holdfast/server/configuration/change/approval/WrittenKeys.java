package io.holdfast.server.rollout.approval;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.mvcc.KeyRange;
import java.util.stream.Stream;

/** The keys that an operation can put or delete. */
public final class WrittenKeys {
  private WrittenKeys() {}

  /** Returns the written keys, including those of all branches of a transaction. */
  public static Stream<KeyRange> of(Operation operation) {
    if (operation instanceof Command.Put put) {
      return Stream.of(KeyRange.single(put.key()));
    } else if (operation instanceof Command.DeleteRange delete) {
      return Stream.of(delete.range());
    }
    return operation instanceof Command.Txn txn
        ? Stream.concat(txn.success().stream(), txn.failure().stream()).flatMap(WrittenKeys::of)
        : Stream.empty();
  }
}
