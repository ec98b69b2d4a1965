package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What an operation may add to what a tenant has: of a transaction, what the branch adds that adds
 * most. Deletes are not set off against it.
 *
 * @param bytes of keys and values together; negative where values become shorter
 */
record TenantGrowth(long keys, long bytes) {
  private static final TenantGrowth NONE = new TenantGrowth(0, 0);

  /**
   * @param present tells what a key has now
   */
  static TenantGrowth of(
      Operation operation, Tenant tenant, Function<KeyRange, Optional<KeyValue>> present) {
    if (operation instanceof Command.Txn txn) {
      TenantGrowth success = of(txn.success(), tenant, present);
      TenantGrowth failure = of(txn.failure(), tenant, present);
      return new TenantGrowth(
          Math.max(success.keys, failure.keys), Math.max(success.bytes, failure.bytes));
    }
    if (operation instanceof Command.Put put
        && !put.ignoreValue()
        && tenant.owns(KeyRange.single(put.key()))) {
      long bytes = (long) put.key().bytes().length + put.value().length;
      return present
          .apply(KeyRange.single(put.key()))
          .map(before -> new TenantGrowth(0, bytes - TenantCount.size(before)))
          .orElseGet(() -> new TenantGrowth(1, bytes));
    }
    return NONE;
  }

  private static TenantGrowth of(
      List<Operation> branch, Tenant tenant, Function<KeyRange, Optional<KeyValue>> present) {
    long keys = 0;
    long bytes = 0;
    for (Operation operation : branch) {
      TenantGrowth growth = of(operation, tenant, present);
      keys += growth.keys;
      bytes += growth.bytes;
    }
    return new TenantGrowth(keys, bytes);
  }
}
