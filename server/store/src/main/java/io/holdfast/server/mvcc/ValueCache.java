package io.holdfast.server.mvcc;

import io.holdfast.server.mvcc.index.KeyTree;
import io.holdfast.server.mvcc.index.KeyVersion;
import io.holdfast.server.mvcc.index.LazyLeaf;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the latest values that fit into a number of bytes on the index's own entries, so that
 * reading them needs no look into the store file. When it is full, a hand goes round the keys in
 * order and drops what it meets. Any thread.
 */
final class ValueCache {
  private static final int ARRAY_HEADER_BYTES = 24;
  private static final int KEYS_PER_SWEEP_MAX = 4096;
  private static final byte[] BEGINNING = {};

  private final KeyTree tree;
  private final long capacityBytes;
  private volatile long bytesMax;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicBoolean sweeping = new AtomicBoolean();

  /** Where the hand stands; touched only by the one who sweeps. */
  private byte[] hand = BEGINNING;

  ValueCache(KeyTree tree, long bytesMax) {
    this.tree = tree;
    this.capacityBytes = bytesMax;
    this.bytesMax = bytesMax;
  }

  /** Leaves this much of its room to others, three quarters at most, until it is called again. */
  void yieldRoom(long yieldedBytes) {
    long limit = Math.max(capacityBytes / 4, capacityBytes - yieldedBytes);
    bytesMax = limit;
    shrinkTo(limit);
  }

  long bytes() {
    return bytes.get();
  }

  /** Whether a value of that length may be put on a new version, which counts it from now on. */
  boolean admit(byte[] value) {
    long size = size(value);
    if (size > bytesMax) {
      return false;
    }
    if (bytes.addAndGet(size) <= bytesMax) {
      return true;
    }
    sweep(bytesMax - bytesMax / 64, KEYS_PER_SWEEP_MAX);
    if (bytes.get() <= bytesMax) {
      return true;
    }
    bytes.addAndGet(-size);
    return false;
  }

  /** Caches a value that had to be read from the file. */
  void offer(KeyVersion version, byte[] value) {
    if (admit(value) && !version.cacheValue(value)) {
      bytes.addAndGet(-size(value));
    }
  }

  /** A version has been replaced: its value no longer counts. Gives the value if it was cached. */
  byte[] release(KeyVersion version) {
    byte[] value = version.takeValue();
    if (value != null) {
      bytes.addAndGet(-size(value));
    }
    return value;
  }

  /** Drops values until no more bytes are left; not while another thread sweeps. */
  void shrinkTo(long target) {
    if (bytes.get() > target) {
      sweep(target, Integer.MAX_VALUE);
    }
  }

  private void sweep(long target, int keysMax) {
    if (!sweeping.compareAndSet(false, true)) {
      return;
    }
    try {
      Sweep sweep = new Sweep(target, keysMax);
      tree.walk(hand, null, sweep);
      if (!sweep.stopped) {
        tree.walk(BEGINNING, null, sweep);
      }
      hand = sweep.last;
    } finally {
      sweeping.set(false);
    }
  }

  private final class Sweep implements KeyTree.Visitor {
    private final long target;
    private int left;
    private byte[] last = BEGINNING;
    private boolean stopped;

    Sweep(long target, int keysMax) {
      this.target = target;
      this.left = keysMax;
    }

    /** Where nobody has looked, no values are cached. */
    @Override
    public KeyTree.Passing pass(LazyLeaf leaf) {
      last = leaf.firstKey();
      left--;
      stopped = left == 0;
      return stopped ? KeyTree.Passing.STOP : KeyTree.Passing.SKIP;
    }

    @Override
    public boolean visit(KeyVersion version) {
      byte[] evicted = version.evictValue();
      if (evicted != null) {
        bytes.addAndGet(-size(evicted));
      }
      last = version.key;
      left--;
      stopped = left == 0 || bytes.get() <= target;
      return !stopped;
    }
  }

  private static long size(byte[] value) {
    return value.length + (long) ARRAY_HEADER_BYTES;
  }
}
