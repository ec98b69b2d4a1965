package io.holdfast.server.member.replica;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Writes that are not stored, but that the preview of a change reads as if they were. They are
 * grouped into revisions that follow the store's. One thread uses it at a time.
 */
public final class AssumedWrites {
  private static final long KEY_BYTES = 250;

  /** The writes by key, and then by the number of their assumed revision, starting at 1. */
  private final NavigableMap<byte[], NavigableMap<Integer, Operation>> writes =
      new TreeMap<>(Arrays::compareUnsigned);

  private int count;

  /** Adds a revision of puts, and of deletes of single keys. */
  public void add(List<Operation> revision) {
    count++;
    WorkMeter.hold(KEY_BYTES * revision.size());
    for (Operation write : revision) {
      writes.computeIfAbsent(keyOf(write), first -> new TreeMap<>()).put(count, write);
    }
  }

  static byte[] keyOf(Operation write) {
    return write instanceof Command.Put put
        ? put.key().bytes()
        : ((Command.DeleteRange) write).range().start();
  }

  /** Returns the number of revisions added so far. */
  int count() {
    return count;
  }

  /**
   * Returns a view of the store with the first {@code revisions} assumed revisions applied. Nothing
   * that is read from it may be cached.
   */
  StoreView over(StoreView store, int revisions) {
    return revisions == 0 ? store : new View(writes, store, revisions);
  }

  /** Returns a view of the store with all assumed revisions applied. */
  public StoreView over(StoreView store) {
    return over(store, count);
  }

  private record View(
      NavigableMap<byte[], NavigableMap<Integer, Operation>> writes, StoreView store, int revisions)
      implements StoreView {
    @Override
    public long revision() {
      return store.revision() + revisions;
    }

    @Override
    public void forEach(KeyRange range, boolean withValues, Consumer<KeyValue> visitor) {
      if (writes.isEmpty() || Arrays.compareUnsigned(range.start(), writes.lastKey()) > 0) {
        // Fast path: the range starts after all keys with an assumed write. This is the usual case,
        // because a preview handles applications in key order.
        store.forEach(range, withValues, visitor);
        return;
      }
      PeekingIterator<Map.Entry<byte[], NavigableMap<Integer, Operation>>> next =
          Iterators.peekingIterator(writes.tailMap(range.start(), true).entrySet().iterator());
      store.forEach(
          range,
          withValues,
          pair -> {
            while (next.hasNext() && Arrays.compareUnsigned(next.peek().getKey(), pair.key()) < 0) {
              visit(next.next().getValue(), visitor);
            }
            boolean named = next.hasNext() && Arrays.equals(next.peek().getKey(), pair.key());
            if (!named || !visit(next.next().getValue(), visitor)) {
              visitor.accept(pair);
            }
          });
      while (next.hasNext() && range.contains(next.peek().getKey())) {
        visit(next.next().getValue(), visitor);
      }
    }

    /**
     * Passes the key's latest assumed value to the visitor, unless that write is a delete. Returns
     * false if this view has no assumed write of the key, so the stored value applies.
     */
    private boolean visit(NavigableMap<Integer, Operation> history, Consumer<KeyValue> visitor) {
      WorkMeter.spend(KEY_BYTES);
      Map.Entry<Integer, Operation> last = history.floorEntry(revisions);
      if (last != null && last.getValue() instanceof Command.Put put) {
        long written = store.revision() + last.getKey();
        WorkMeter.hold(put.value().length);
        visitor.accept(new KeyValue(put.key().bytes(), written, written, 1, put.value(), 0));
      }
      return last != null;
    }
  }
}
