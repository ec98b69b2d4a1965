package io.holdfast.server.mvcc;

/**
 * Accounts for a read while it runs: no value leaves the store without one. Any method may throw
 * what the read is to fail with.
 */
@FunctionalInterface
public interface ResultMeter {
  /** The result holds so many more bytes. */
  void add(long bytes);

  /** So many more entries of the index have been looked at. */
  default void examined(int keys) {}

  /** A value that is not cached is about to be read from the store file. */
  default void loading() {}

  /** A record of this size has been read from the store file. */
  default void loaded(int bytes) {}

  /** Sees each pair of the result; a pair that is not kept is left out and takes no memory. */
  default boolean keeps(KeyValue pair) {
    return true;
  }

  /** Whether a range in key order ends here, as if its limit had been reached. */
  default boolean isFull() {
    return false;
  }

  /**
   * Whether a range in key order counts the keys that it leaves out. If not, its count includes
   * only the first of them.
   */
  default boolean countsRest() {
    return true;
  }
}
