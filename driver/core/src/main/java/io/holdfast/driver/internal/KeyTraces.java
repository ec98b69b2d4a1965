package io.holdfast.driver.internal;

import io.holdfast.driver.Bytes;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A compact map from keys to the revision of their last change and a digest of their contents.
 *
 * <p>A map of objects would take three times the memory and load the garbage collector, because
 * watches see millions of keys per second. This class uses a few arrays instead: {@link #text}
 * holds the bytes of all keys, and {@link #slots} is a hash table of key numbers with linear
 * probing. New keys are added to the table lazily, at the next lookup. Not thread-safe.
 */
final class KeyTraces {
  /** The maximum total size of all keys, in bytes. */
  private static final int TEXT_MAX = 1 << 30;

  private static final int ARRAY_MAX = Integer.MAX_VALUE - 8;
  private static final int CAPACITY_MIN = 4;
  private static final int TEXT_MIN = 32;

  private static final int[] NO_NUMBERS = {};
  private static final long[] NO_TRACES = {};
  private static final byte[] NO_TEXT = {};

  /**
   * The number of entries that each key takes in the array {@code places}: the start and end
   * offsets of its bytes, and its hash.
   */
  private static final int PLACE = 3;

  /**
   * The number of entries that each key takes in the array {@code traces}: its mod revision and the
   * digest of its contents.
   */
  private static final int TRACE = 2;

  /** The hash multiplier. It is random, so that keys cannot be chosen to collide. */
  private static final long MULTIPLIER = ThreadLocalRandom.current().nextLong() | 1;

  private final int keysMax;

  /**
   * The hash table. A slot holds a key's index in the other arrays plus 1, or 0 if it is free. It
   * has twice as many slots as those arrays have room for keys.
   */
  private int[] slots = NO_NUMBERS;

  private int[] places = NO_NUMBERS;
  private long[] traces = NO_TRACES;
  private byte[] text = NO_TEXT;
  private int size;

  /**
   * The number of keys that are in the hash table. Keys that were added later are only in the
   * arrays until the next lookup.
   */
  private int indexed;

  /** The number of bytes used in {@code text}, including those of removed keys. */
  private int written;

  private int alive;

  KeyTraces(int keysMax) {
    this.keysMax = keysMax;
  }

  int size() {
    index();
    return size;
  }

  void clear() {
    slots = NO_NUMBERS;
    places = NO_NUMBERS;
    traces = NO_TRACES;
    text = NO_TEXT;
    size = 0;
    indexed = 0;
    written = 0;
    alive = 0;
  }

  /** Returns the key at an index below {@link #size}. Any modification may change the indexes. */
  Bytes key(int number) {
    int begin = places[PLACE * number];
    return Bytes.of(text, begin, places[PLACE * number + 1] - begin);
  }

  long revision(int number) {
    return traces[TRACE * number];
  }

  /**
   * Returns whether the key at index {@code number} has the given mod revision and content digest.
   */
  boolean is(int number, long revision, long digest) {
    return traces[TRACE * number] == revision && traces[TRACE * number + 1] == digest;
  }

  /** Returns the index of a key, for {@link #key} and {@link #revision}, or -1 if it is absent. */
  int find(Bytes key) {
    index();
    if (size == 0) {
      return -1;
    }
    int begin = write(key);
    int slot = slot(begin, written, hash(begin, written));
    written = begin;
    return slots[slot] - 1;
  }

  /** Adds or updates a key. Returns false if there is no room for a new key. */
  boolean put(Bytes key, long revision, long digest) {
    int number = find(key);
    if (number < 0) {
      return isRoomFor(key) && add(key, revision, digest);
    }
    trace(number, revision, digest);
    return true;
  }

  /**
   * Adds or updates a key with its mod revision and content digest, like {@link #put}. It is faster
   * for a key that is probably new, because it normally skips the hash table lookup. Returns false
   * if there is no room for a new key.
   */
  boolean putNew(Bytes key, long revision, long digest) {
    return isRoomFor(key) ? add(key, revision, digest) : put(key, revision, digest);
  }

  private boolean isRoomFor(Bytes key) {
    return size < keysMax && alive <= TEXT_MAX - key.length();
  }

  private boolean add(Bytes key, long revision, long digest) {
    if (TRACE * size == traces.length) {
      int capacity = Math.max(CAPACITY_MIN, 2 * size);
      places = Arrays.copyOf(places, PLACE * capacity);
      traces = Arrays.copyOf(traces, TRACE * capacity);
    }
    places[PLACE * size] = write(key);
    places[PLACE * size + 1] = written;
    trace(size, revision, digest);
    alive += key.length();
    size++;
    return true;
  }

  private void trace(int number, long revision, long digest) {
    traces[TRACE * number] = revision;
    traces[TRACE * number + 1] = digest;
  }

  void remove(Bytes key) {
    int number = find(key);
    if (number < 0) {
      return;
    }
    alive -= key.length();
    free(slotOf(number));
    int last = size - 1;
    if (number != last) {
      slots[slotOf(last)] = number + 1;
      move(last, number);
    }
    size = last;
    indexed = last;
  }

  private void move(int from, int to) {
    System.arraycopy(places, PLACE * from, places, PLACE * to, PLACE);
    System.arraycopy(traces, TRACE * from, traces, TRACE * to, TRACE);
  }

  /**
   * Inserts the recently appended keys into the hash table. If such a key is already in the table,
   * the existing entry gets the newer revision and digest, and the duplicate is dropped.
   */
  private void index() {
    if (indexed == size) {
      return;
    }
    if (slots.length < traces.length) {
      slots = new int[traces.length];
      for (int number = 0; number < indexed; number++) {
        slots[freeSlot(places[PLACE * number + 2])] = number + 1;
      }
    }
    for (int number = indexed; number < size; number++) {
      int begin = places[PLACE * number];
      int end = places[PLACE * number + 1];
      int hash = hash(begin, end);
      int slot = slot(begin, end, hash);
      if (slots[slot] == 0) {
        places[PLACE * number + 2] = hash;
        move(number, indexed++);
        slots[slot] = indexed;
      } else {
        trace(slots[slot] - 1, traces[TRACE * number], traces[TRACE * number + 1]);
        alive -= end - begin;
      }
    }
    size = indexed;
  }

  /**
   * Returns the hash of the key whose bytes lie from {@code begin} to {@code end}, exclusive, in
   * the byte array that holds all keys.
   */
  private int hash(int begin, int end) {
    long hash = (long) end - begin;
    for (int index = begin; index < end; index++) {
      hash = hash * MULTIPLIER + text[index];
    }
    return (int) (hash >>> 32);
  }

  /**
   * Looks up a key in the hash table. Returns the slot that holds the key, or else the free slot
   * where it belongs. The key's bytes lie from {@code begin} to {@code end}, exclusive, in the byte
   * array that holds all keys.
   */
  private int slot(int begin, int end, int hash) {
    int slot = hash & slots.length - 1;
    while (slots[slot] != 0 && !isAt(slots[slot] - 1, begin, end, hash)) {
      slot = after(slot);
    }
    return slot;
  }

  private boolean isAt(int number, int begin, int end, int hash) {
    return places[PLACE * number + 2] == hash
        && Arrays.equals(
            text, places[PLACE * number], places[PLACE * number + 1], text, begin, end);
  }

  private int freeSlot(int hash) {
    int slot = hash & slots.length - 1;
    while (slots[slot] != 0) {
      slot = after(slot);
    }
    return slot;
  }

  private int slotOf(int number) {
    int slot = places[PLACE * number + 2] & slots.length - 1;
    while (slots[slot] != number + 1) {
      slot = after(slot);
    }
    return slot;
  }

  private int after(int slot) {
    return slot + 1 & slots.length - 1;
  }

  /** Frees a slot, and shifts back the entries that collisions had displaced beyond it. */
  private void free(int slot) {
    int free = slot;
    for (int next = after(free); slots[next] != 0; next = after(next)) {
      int wanted = places[PLACE * (slots[next] - 1) + 2];
      if ((next - wanted & slots.length - 1) >= (next - free & slots.length - 1)) {
        slots[free] = slots[next];
        free = next;
      }
    }
    slots[free] = 0;
  }

  /**
   * Appends a key's bytes to the byte array that holds all keys, and returns their start offset.
   */
  private int write(Bytes key) {
    int length = key.length();
    if (length > text.length - written) {
      moveTogether(length);
    }
    int begin = written;
    for (int index = 0; index < length; index++) {
      text[begin + index] = key.byteAt(index);
    }
    written += length;
    return begin;
  }

  /**
   * Reallocates the byte array that holds all keys, leaving out the bytes of removed keys. The new
   * array is twice as large as the remaining keys plus {@code wanted} more bytes.
   */
  private void moveTogether(int wanted) {
    long roomy = Math.max(TEXT_MIN, 2L * (alive + wanted));
    int room = (int) Math.min(ARRAY_MAX, roomy);
    if (alive == written) {
      text = Arrays.copyOf(text, room);
      return;
    }
    byte[] next = new byte[room];
    written = 0;
    for (int number = 0; number < size; number++) {
      int begin = places[PLACE * number];
      int length = places[PLACE * number + 1] - begin;
      System.arraycopy(text, begin, next, written, length);
      places[PLACE * number] = written;
      written += length;
      places[PLACE * number + 1] = written;
    }
    text = next;
  }
}
