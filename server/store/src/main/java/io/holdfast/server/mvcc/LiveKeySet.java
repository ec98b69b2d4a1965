package io.holdfast.server.mvcc;

import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/**
 * Tracks which keys exist at the end of a key history, given its records in order. Not thread-safe.
 *
 * <p>It keeps only a 64-bit hash of each key, about 30 bytes per key in total. With a billion keys,
 * the chance that two collide and count as one is 3%. That affects only the reported number of keys
 * and the detection of missing leases.
 */
public final class LiveKeySet {
  private static final int FIRST_CAPACITY = 1 << 10;
  private static final long FNV_OFFSET = 0xCBF2_9CE4_8422_2325L;
  private static final long FNV_PRIME = 0x0000_0100_0000_01B3L;

  private final RecordCodec codec = new RecordCodec();
  private long[] hashes = new long[FIRST_CAPACITY];
  private long[] leases = new long[FIRST_CAPACITY];
  private BitSet alive = new BitSet();
  private int used;

  /**
   * Processes the next record, and returns its key.
   *
   * @throws IllegalArgumentException if its layout is unknown
   */
  public byte[] learn(long revision, byte[] record) {
    codec.read(revision, record);
    if (2 * used >= hashes.length) {
      grow();
    }
    byte[] key = codec.key();
    int place = place(hash(key));
    alive.set(place, !codec.isTombstone());
    leases[place] = codec.leaseId();
    return key;
  }

  /** Returns the number of live keys. */
  public long count() {
    return alive.cardinality();
  }

  /** Returns the IDs of the leases that live keys are attached to. */
  public Set<Long> leases() {
    Set<Long> named = new HashSet<>();
    alive.stream().mapToLong(place -> leases[place]).filter(id -> id != 0).forEach(named::add);
    return named;
  }

  /**
   * Returns the slot of a hash, inserting it if necessary. A hash is never 0, which marks a free
   * slot.
   */
  private int place(long hash) {
    int place = (int) hash & hashes.length - 1;
    while (hashes[place] != hash) {
      if (hashes[place] == 0) {
        hashes[place] = hash;
        used++;
        return place;
      }
      place = place + 1 & hashes.length - 1;
    }
    return place;
  }

  private void grow() {
    long[] oldHashes = hashes;
    long[] oldLeases = leases;
    BitSet oldAlive = alive;
    hashes = new long[Math.multiplyExact(2, oldHashes.length)];
    leases = new long[hashes.length];
    alive = new BitSet(hashes.length);
    used = 0;
    for (int old = 0; old < oldHashes.length; old++) {
      if (oldHashes[old] != 0) {
        int place = place(oldHashes[old]);
        leases[place] = oldLeases[old];
        alive.set(place, oldAlive.get(old));
      }
    }
  }

  private static long hash(byte[] key) {
    long hash = FNV_OFFSET;
    for (byte next : key) {
      hash = (hash ^ next & 0xff) * FNV_PRIME;
    }
    // Mix all bits into the low ones, which select the slot.
    hash = (hash ^ hash >>> 32) * 0x9E37_79B9_7F4A_7C15L;
    hash ^= hash >>> 29;
    return hash == 0 ? 1 : hash;
  }
}
