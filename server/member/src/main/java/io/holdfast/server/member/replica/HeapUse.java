package io.holdfast.server.member.replica;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.SpaceCost;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.MemoryCounters;
import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.raft.membership.ConfState;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks the heap used by long-lived data: the key index, leases and watchers. The more they use,
 * the smaller it makes the memory budget for requests. Once the key index has reached its heap
 * limit, it refuses the writes that would add data. Thread-safe.
 */
public final class HeapUse {
  private static final System.Logger LOG = System.getLogger(HeapUse.class.getName());

  private final AtomicBoolean reportedFull = new AtomicBoolean();
  private final MemoryPlan plan;
  private final MemoryBudget budget;
  private final Supplier<MvccStore> store;
  private final Lessor lessor;
  private final LongSupplier watcherBytes;
  private final Supplier<ConfState> members;
  private volatile LongSupplier furtherBytes = () -> 0;

  HeapUse(
      MemoryPlan plan,
      MemoryBudget budget,
      Supplier<MvccStore> store,
      Lessor lessor,
      LongSupplier watcherBytes,
      Supplier<ConfState> members) {
    this.members = members;
    this.plan = plan;
    this.budget = budget;
    this.store = store;
    this.lessor = lessor;
    this.watcherBytes = watcherBytes;
  }

  /**
   * Adds the heap use of another in-memory index to {@link #indexBytes}, so that it counts against
   * the limit of the key index.
   */
  public void include(LongSupplier bytes) {
    LongSupplier earlier = furtherBytes;
    furtherBytes = () -> earlier.getAsLong() + bytes.getAsLong();
  }

  public MemoryBudget budget() {
    return budget;
  }

  /**
   * Adjusts the memory budget, and shrinks the value cache when requests need the memory. Called
   * several times a second.
   */
  public void tick(long nowNanos) {
    long watchers = watcherBytes.getAsLong();
    long resident = indexBytes() + watchers + budget.calls().streamBytes();
    budget.limitTo(plan.budgetBytes(resident));
    budget.calls().limit(plan, resident, watchers);
    budget.tick(nowNanos);
    if (!isFull()) {
      reportedFull.set(false);
    }
    store.get().yieldCache(Math.max(0, budget.reservedBytes() - budget.limitBytes() / 3));
  }

  /**
   * Checks a command before it is proposed. Deletes and compactions always pass.
   *
   * @throws io.holdfast.server.error.StoreException INDEX_IS_FULL
   */
  void check(Command command) {
    if (isFull() && SpaceCost.bytes(command) > 0) {
      budget.countRefusal();
      if (!reportedFull.getAndSet(true)) {
        LOG.log(
            System.Logger.Level.WARNING, "writes are refused: " + EtcdError.INDEX_IS_FULL.text());
      }
      throw EtcdError.INDEX_IS_FULL.asException();
    }
  }

  /**
   * Whether the key index has reached its heap limit.
   *
   * <p>While the store is compacted up to its current revision, the limit is an eighth higher, to
   * allow one more write. Keys that were deleted at the compacted revision stay in the index until
   * the next compaction. That compaction needs a newer revision, which only a write can create.
   */
  public boolean isFull() {
    long limit = indexBytesMax();
    boolean justCompacted = store.get().currentRevision() == store.get().compactRevision();
    return indexBytes() >= (justCompacted ? limit + limit / 8 : limit);
  }

  public long indexBytesMax() {
    ConfState now = members.get();
    return now.voters().size() + now.learners().size() > 1
        ? plan.clusterIndexBytes()
        : plan.indexBytes();
  }

  public long indexBytes() {
    return store.get().indexBytes() + lessor.heapBytes() + furtherBytes.getAsLong();
  }

  /** Returns the memory counters for metrics. */
  public MemoryCounters counters() {
    return new MemoryCounters(
        budget.limitBytes(),
        budget.reservedBytes(),
        budget.refusalsTotal(),
        budget.dropsTotal(),
        indexBytes(),
        indexBytesMax());
  }
}
