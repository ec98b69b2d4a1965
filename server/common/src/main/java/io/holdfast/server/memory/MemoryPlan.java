package io.holdfast.server.memory;

/**
 * The shares of the heap. docs/reference/limits.md lists those that limit clients.
 *
 * @param heapBytes the most that the heap may hold
 */
public record MemoryPlan(long heapBytes) {
  private static final long MIB = 1 << 20;

  /**
   * What the JVM takes beside the heap: classes, compiled code, stacks, the WAL's and peers'
   * buffers.
   */
  private static final long JVM_BYTES = 220 * MIB;

  /** For the heap of this JVM. */
  public static MemoryPlan ofProcess() {
    return new MemoryPlan(Runtime.getRuntime().maxMemory());
  }

  /** The key index and the leases; above it, puts and lease grants are refused. */
  public long indexBytes() {
    return heapBytes / 2;
  }

  /**
   * The same for a member that has peers. It must have room for two indexes beside its caches and
   * its log, because it builds that of a snapshot before it gives up its own.
   */
  public long clusterIndexBytes() {
    long others = 64 * MIB + Math.min(400 * MIB, heapBytes / 4);
    return Math.max(heapBytes / 5, (heapBytes - others) / 2);
  }

  /** The registrations of watchers; above it, new ones are refused. */
  public long watcherBytes() {
    return heapBytes / 4;
  }

  /**
   * The {@link MemoryBudget}: a third of the heap, and less once the index and the watchers take
   * more than a quarter.
   */
  public long budgetBytes(long residentBytes) {
    long excess = Math.max(0, residentBytes - heapBytes / 4);
    return Math.max(heapBytes / 12, heapBytes / 3 - excess);
  }

  /**
   * The most that the budget may ever be. All of it may lie in network buffers, outside the heap.
   *
   * @param directBytes the JVM's limit on direct memory
   * @param machineBytes the container's memory limit, or the machine's memory
   */
  public long budgetBytesMax(long directBytes, long machineBytes) {
    long besideHeap = Math.max(heapBytes / 12, machineBytes - heapBytes - JVM_BYTES);
    return Math.min(budgetBytes(0), Math.min(directBytes / 2, besideHeap));
  }

  /** Connections of clients, at 8 KiB each. */
  public long clientConnections() {
    return heapBytes / 6 / (8 << 10);
  }

  /** Users, roles, tenants and encrypted prefixes together. */
  public long rulesBytes() {
    return heapBytes / 16;
  }

  /** One user or role: each change of it is copied several times on its way to the file. */
  public long ruleBytes() {
    return heapBytes / 128;
  }

  /** The cache of the latest values. */
  public long valueCacheBytes() {
    return Math.min(64 * MIB, heapBytes / 8);
  }

  /** The cache of parsed schemas. */
  public long schemaCacheBytes() {
    return heapBytes / 16;
  }

  /** The cache of responses with an application's properties. */
  public long responseCacheBytes() {
    return Math.min(32 * MIB, heapBytes / 32);
  }

  /** The cache of the store file's pages. */
  public long pageCacheBytes() {
    return Math.min(16 * MIB, heapBytes / 32);
  }

  /** Changed pages of the store file; more are written out, even inside a transaction. */
  public long dirtyPageBytes() {
    return Math.min(16 * MIB, heapBytes / 32);
  }

  /** Raft entries applied since the store was last made durable. */
  public long logBytes() {
    return Math.min(64 * MIB, heapBytes / 16);
  }

  /** Older Raft entries, kept for followers that lag. */
  public long catchUpBytes() {
    return Math.min(32 * MIB, heapBytes / 16);
  }

  /** The same while a follower receives a snapshot. */
  public long catchUpBehindSnapshotBytes() {
    return heapBytes / 8;
  }

  /** Raft entries that a leader accepts beyond its commit index. */
  public long uncommittedBytes() {
    return Math.min(64 * MIB, heapBytes / 8);
  }

  /** Raft entries sent to one follower and not yet acknowledged. */
  public long inflightBytes() {
    return Math.min(64 * MIB, heapBytes / 32);
  }

  /** Large writes that one member has proposed and not yet applied. */
  public long writeWindowBytes() {
    return Math.min(16 * MIB, heapBytes / 64);
  }

  /** Raft entries that wait for the WAL archive. */
  public long archiveBytes() {
    return Math.min(64 * MIB, heapBytes / 16);
  }

  /** Records that wait for the audit log. */
  public int auditBytes() {
    return (int) Math.min(64 * MIB, heapBytes / 32);
  }

  /** How many records of the history are sorted at once when the key index is rebuilt. */
  public long loadedRecords() {
    return Math.min(1 << 20, heapBytes / 1024);
  }

  /** What one watch stream may leave unsent before it counts against the budget. */
  public int streamBufferBytes() {
    return (int) Math.min(128 << 10, heapBytes >> 13);
  }
}
