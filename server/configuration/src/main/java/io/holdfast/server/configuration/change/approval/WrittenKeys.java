package io.holdfast.server.configuration.change.approval;

import com.google.common.collect.Iterables;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.mvcc.KeyRange;
import java.util.Collection;
import java.util.function.Predicate;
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

  /** Whether any written keys match. It runs for every write, so it creates no stream. */
  public static boolean anyMatch(Operation operation, Predicate<KeyRange> matches) {
    if (operation instanceof Command.Put put) {
      return matches.test(KeyRange.single(put.key()));
    } else if (operation instanceof Command.DeleteRange delete) {
      return matches.test(delete.range());
    }
    return operation instanceof Command.Txn txn
        && Iterables.any(
            Iterables.concat(txn.success(), txn.failure()), one -> anyMatch(one, matches));
  }

  public static boolean overlap(Operation operation, Collection<KeyRange> ranges) {
    return anyMatch(operation, keys -> ranges.stream().anyMatch(keys::overlaps));
  }
}
