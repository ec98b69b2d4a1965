package io.holdfast.server.tenant;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.KeyRangeSet;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.reserved.CompanionKey;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * The most that an operation may add to a tenant's usage; for a transaction, that of the branch
 * that adds most. The keys that a branch replaces or deletes are subtracted.
 *
 * @param keys negative if more are deleted than created
 * @param types the same for the keys that hold a content type, which {@code keys} leaves out
 * @param bytes the total size of keys and values; negative if it shrinks
 */
record TenantGrowth(long keys, long types, long bytes) {
  static final TenantGrowth NONE = new TenantGrowth(0, 0, 0);

  /** Visits the current key-value pairs of a range. */
  @FunctionalInterface
  interface Present {
    /** Treats every range as empty, which gives an upper bound of the growth without a read. */
    Present NOTHING = (range, visitor) -> {};

    void forEach(KeyRange range, Consumer<KeyValue> visitor);
  }

  static TenantGrowth of(Operation operation, Tenant tenant, Present present) {
    return of(List.of(operation), tenant, present);
  }

  static TenantGrowth of(List<Operation> branch, Tenant tenant, Present present) {
    return new Walk(tenant, present).branch(branch, new KeyRangeSet());
  }

  /** Returns what one new key adds, given the size of the key and its value. */
  static TenantGrowth ofKey(byte[] key, long bytes) {
    return CompanionKey.owner(key).isPresent()
        ? new TenantGrowth(0, 1, bytes)
        : new TenantGrowth(1, 0, bytes);
  }

  TenantGrowth plus(TenantGrowth other) {
    return new TenantGrowth(keys + other.keys, types + other.types, bytes + other.bytes);
  }

  TenantGrowth minus(TenantGrowth other) {
    return new TenantGrowth(keys - other.keys, types - other.types, bytes - other.bytes);
  }

  /**
   * Computes how much one operation adds to a tenant's usage. An existing key that is replaced or
   * deleted several times is subtracted only once.
   */
  private static final class Walk {
    private final Tenant tenant;
    private final Present present;

    /** The keys that the current transaction branch and its enclosing branches may have written. */
    private final Deque<KeyRangeSet> written = new ArrayDeque<>();

    Walk(Tenant tenant, Present present) {
      this.tenant = tenant;
      this.present = present;
    }

    /**
     * Computes how many keys and bytes one branch of a transaction adds to the tenant's usage. The
     * branch's direct puts and deletes are certain to run with it, so they are counted before those
     * of nested transactions.
     *
     * @param own collects the key ranges that this branch may write
     */
    TenantGrowth branch(List<Operation> operations, KeyRangeSet own) {
      written.push(own);
      TenantGrowth sum = NONE;
      for (Operation operation : operations) {
        if (operation instanceof Command.Put put) {
          sum = sum.plus(put(put, own));
        } else if (operation instanceof Command.DeleteRange delete) {
          sum = sum.plus(remove(delete.range(), own));
        }
      }
      for (Operation operation : operations) {
        if (operation instanceof Command.Txn txn) {
          sum = sum.plus(txn(txn, own));
        }
      }
      written.pop();
      return sum;
    }

    private TenantGrowth txn(Command.Txn txn, KeyRangeSet around) {
      KeyRangeSet ofSuccess = new KeyRangeSet();
      KeyRangeSet ofFailure = new KeyRangeSet();
      TenantGrowth success = branch(txn.success(), ofSuccess);
      TenantGrowth failure = branch(txn.failure(), ofFailure);
      around.addAll(ofSuccess);
      around.addAll(ofFailure);
      return new TenantGrowth(
          Math.max(success.keys(), failure.keys()),
          Math.max(success.types(), failure.types()),
          Math.max(success.bytes(), failure.bytes()));
    }

    private TenantGrowth put(Command.Put put, KeyRangeSet own) {
      KeyRange key = KeyRange.single(put.key());
      if (put.ignoreValue() || !tenant.owns(key)) {
        return NONE;
      }
      long size = (long) put.key().bytes().length + put.value().length;
      return remove(key, own).plus(ofKey(put.key().bytes(), size));
    }

    private TenantGrowth remove(KeyRange range, KeyRangeSet own) {
      if (!range.overlaps(tenant.keys())) {
        return NONE;
      }
      TenantGrowth[] sum = {NONE};
      present.forEach(
          withinTenant(range),
          pair -> {
            Key key = Key.of(pair.key());
            if (written.stream().noneMatch(keys -> keys.contains(key))) {
              sum[0] = sum[0].minus(ofKey(pair.key(), TenantCount.size(pair)));
            }
          });
      own.add(range);
      return sum[0];
    }

    /** Returns the tenant's part of a range that overlaps its keys. */
    private KeyRange withinTenant(KeyRange range) {
      if (tenant.owns(range)) {
        return range;
      }
      KeyRange all = tenant.keys();
      boolean startsInside = Arrays.compareUnsigned(range.start(), all.start()) > 0;
      boolean endsInside = !range.isOpenEnded() && all.contains(range.end());
      return KeyRange.of(
          startsInside ? range.start() : all.start(), endsInside ? range.end() : all.rangeEnd());
    }
  }
}
