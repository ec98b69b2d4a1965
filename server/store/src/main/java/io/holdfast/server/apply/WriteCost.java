package io.holdfast.server.apply;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.PairVisitor;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.ResultMeter;
import java.util.List;

/**
 * Estimates the cost of applying a write before it is proposed, and refuses a write that exceeds
 * the limits. Both branches of a transaction count.
 *
 * <p>The store may change before the write is applied, so applying never relies on this estimate,
 * and bounds its own memory.
 */
public final class WriteCost {
  /**
   * The maximum number of keys that a write may examine, besides one pass over all keys of the
   * store.
   */
  static final long EXAMINED_KEYS_MAX = 10_000_000;

  /** The maximum size of the values that a write may read, for comparisons and results together. */
  static final long READ_BYTES_MAX = 256L << 20;

  /** The maximum size of the values that {@code ignore_value} puts may copy. */
  static final long COPIED_BYTES_MAX = 32L << 20;

  /** Examining a key takes about as long as writing this many bytes. */
  private static final int BYTES_PER_EXAMINED_KEY = 8;

  private static final int OPERATION_BYTES = 64;
  private static final int QUICK_STEPS_MAX = 32;

  private final MvccStore store;
  private final ResultMeter meter;
  private final long examinedKeysMax;
  private final ResultMeter work = new Work();
  private long examinedKeys;
  private long readBytes;
  private long copiedBytes;
  private long responseBytes;

  private WriteCost(MvccStore store, ResultMeter meter) {
    this.store = store;
    this.meter = meter;
    this.examinedKeysMax = EXAMINED_KEYS_MAX + store.keyCount();
  }

  /**
   * Returns whether a write's cost depends on the store's content, so that {@link #estimate} is
   * needed.
   */
  public static boolean dependsOnStore(Operation write) {
    if (write instanceof Command.DeleteRange delete) {
      return delete.previousWanted();
    }
    return isOpenEnded(write);
  }

  /** Returns whether applying a write touches only a few single keys. */
  static boolean isQuick(Operation write) {
    return steps(write) <= QUICK_STEPS_MAX;
  }

  /**
   * Returns an operation's cost, to compare with {@link #QUICK_STEPS_MAX}. Touching one key costs
   * 1, reading its value costs a third of the limit, and any range exceeds the limit.
   */
  private static long steps(Operation operation) {
    if (!(operation instanceof Command.Txn txn)) {
      return steps(isOfOneKey(operation), isOpenEnded(operation));
    }
    long steps = 0;
    for (Compare compare : txn.compares()) {
      steps += steps(compare.range().isSingle(), isOpenEnded(compare));
    }
    for (List<Operation> branch : List.of(txn.success(), txn.failure())) {
      for (Operation inner : branch) {
        steps += steps(inner);
      }
    }
    return steps;
  }

  private static long steps(boolean ofOneKey, boolean readsValue) {
    if (!ofOneKey) {
      return QUICK_STEPS_MAX + 1L;
    }
    return readsValue ? QUICK_STEPS_MAX / 3 : 1;
  }

  /** Returns the approximate size of the write request itself, in bytes. */
  public static long requestBytes(Operation write) {
    if (write instanceof Command.Put put) {
      return (long) OPERATION_BYTES + put.key().bytes().length + put.value().length;
    } else if (write instanceof Command.DeleteRange delete) {
      return bytesOf(delete.range());
    } else if (write instanceof Operation.Range range) {
      return bytesOf(range.query().range());
    } else if (write instanceof Command.Txn txn) {
      long bytes = 0;
      for (Compare compare : txn.compares()) {
        bytes += bytesOf(compare.range()) + compare.value().length;
      }
      return bytes + requestBytes(txn.success()) + requestBytes(txn.failure());
    }
    return 0;
  }

  private static long requestBytes(List<Operation> branch) {
    long bytes = 0;
    for (Operation operation : branch) {
      bytes += requestBytes(operation);
    }
    return bytes;
  }

  private static long bytesOf(KeyRange range) {
    return (long) OPERATION_BYTES + range.start().length + range.rangeEnd().length;
  }

  /**
   * Estimates a write's cost by reading what it would read, without keeping it. Callable from any
   * thread.
   *
   * @param meter notified of the work, and of the bytes that the response will hold
   * @return the work, as a number of bytes that would take as long to write
   * @throws StoreException WRITE_TOO_COSTLY, or what the meter throws
   */
  public static long estimate(Operation write, MvccStore store, ResultMeter meter) {
    WriteCost cost = new WriteCost(store, meter);
    cost.add(write);
    return cost.examinedKeys * BYTES_PER_EXAMINED_KEY + cost.readBytes + cost.copiedBytes;
  }

  private void add(Operation operation) {
    if (operation instanceof Command.Put put) {
      add(put);
    } else if (operation instanceof Command.DeleteRange delete) {
      add(delete);
    } else if (operation instanceof Operation.Range range) {
      read(range.query(), true);
    } else if (operation instanceof Command.Txn txn) {
      txn.compares().forEach(compare -> read(compare.query(), false));
      txn.success().forEach(this::add);
      txn.failure().forEach(this::add);
    }
  }

  private void add(Command.Put put) {
    if (put.needsPrevious()) {
      long bytes = read(RangeQuery.of(KeyRange.single(put.key())), put.previousWanted());
      copiedBytes += put.ignoreValue() ? bytes : 0;
      check(copiedBytes <= COPIED_BYTES_MAX);
    }
  }

  private void add(Command.DeleteRange delete) {
    if (delete.previousWanted()) {
      read(RangeQuery.of(delete.range()), true);
    } else {
      RangeQuery count = RangeQuery.builder(delete.range()).countOnly(true).build();
      examine(store.inspect(count, work).count());
    }
  }

  /**
   * Runs a range query to count its cost, and returns the total size of the values that it reads.
   *
   * @param returned whether the write's response includes the result; false for a comparison
   */
  private long read(RangeQuery query, boolean returned) {
    ReadBudget budget = new ReadBudget(ReadBudget.BYTES_MAX, false, () -> {});
    ResultMeter size =
        bytes -> {
          budget.add(bytes);
          // Charge memory only for key-value pairs that the response returns, not for those that a
          // comparison reads.
          if (returned && responseBytes < ReadBudget.BYTES_MAX) {
            responseBytes += bytes;
            meter.add(bytes);
          }
        };
    long before = readBytes;
    try {
      store.inspect(query, new PairVisitor(work, size, this::found));
    } catch (StoreException refusal) {
      if (!isForApplyingToDecide(refusal.error())) {
        throw refusal;
      }
    }
    return readBytes - before;
  }

  /**
   * Returns whether an error found while estimating must be ignored. Whether it really occurs
   * depends on the transaction's branch and the store's state when the write is applied.
   */
  private static boolean isForApplyingToDecide(EtcdError error) {
    return error == EtcdError.WRITE_READS_TOO_MUCH
        || error == EtcdError.COMPACTED
        || error == EtcdError.FUTURE_REVISION;
  }

  private void found(KeyValue pair) {
    readBytes += pair.value().length;
    check(readBytes <= READ_BYTES_MAX);
  }

  private void examine(long keys) {
    examinedKeys += keys;
    check(examinedKeys <= examinedKeysMax);
  }

  private static void check(boolean withinLimit) {
    if (!withinLimit) {
      throw EtcdError.WRITE_TOO_COSTLY.asException();
    }
  }

  private static boolean isOpenEnded(Compare compare) {
    return !compare.range().isSingle() || !compare.query().keysOnly();
  }

  /**
   * Returns whether an operation reads a value or covers a range, so that its cost cannot be
   * derived from the request.
   */
  private static boolean isOpenEnded(Operation operation) {
    if (operation instanceof Command.Txn txn) {
      return txn.compares().stream().anyMatch(WriteCost::isOpenEnded)
          || txn.success().stream().anyMatch(WriteCost::isOpenEnded)
          || txn.failure().stream().anyMatch(WriteCost::isOpenEnded);
    } else if (operation instanceof Command.Put put) {
      return put.needsPrevious();
    } else if (operation instanceof Operation.Range range) {
      RangeQuery query = range.query();
      return !query.range().isSingle() || !query.keysOnly() || query.revision() > 0;
    }
    return operation instanceof Command.DeleteRange delete
        && (delete.previousWanted() || !delete.range().isSingle());
  }

  private static boolean isOfOneKey(Operation operation) {
    if (operation instanceof Operation.Range range) {
      return range.query().range().isSingle();
    }
    return !(operation instanceof Command.DeleteRange delete) || delete.range().isSingle();
  }

  /** Counts the work of a read, and forwards it to the caller's meter. */
  private final class Work implements ResultMeter {
    private long loadedBytes;

    @Override
    public void add(long bytes) {
      // Nothing to count, because the estimate keeps no results.
    }

    @Override
    public void examined(int keys) {
      meter.examined(keys);
      examine(keys);
    }

    @Override
    public void loading() {
      meter.loading();
    }

    /**
     * Counts the bytes of a value read from disk. Filters and reads at old revisions load values
     * that are not in the result.
     */
    @Override
    public void loaded(int bytes) {
      meter.loaded(bytes);
      loadedBytes += bytes;
      check(loadedBytes <= READ_BYTES_MAX);
    }
  }
}
