package io.holdfast.server.memory;

/**
 * Where a response is accounted for while it is read from the store and sent.
 *
 * @param reservation grows by what is read; its owner closes it
 * @param pageBytes a range in key order ends early, with {@code more} set, once it holds this much
 * @param countsRest whether a range that ends early counts all its keys. Counting them for each of
 *     many pages would take quadratic time
 */
public record ResponseMemory(Reservation reservation, long pageBytes, boolean countsRest) {
  /** Ranges are not cut short. */
  public static final long WHOLE = Long.MAX_VALUE;

  /** Only a range that is not read in pages counts the keys beyond its limit. */
  public ResponseMemory(Reservation reservation, long pageBytes) {
    this(reservation, pageBytes, pageBytes == WHOLE);
  }
}
