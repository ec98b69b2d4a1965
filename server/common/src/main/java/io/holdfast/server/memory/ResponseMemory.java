package io.holdfast.server.memory;

/**
 * Where a response is accounted for while it is read from the store and sent.
 *
 * @param reservation grows by what is read; its owner closes it
 * @param pageBytes a range in key order ends early, with {@code more} set, once it holds this much
 */
public record ResponseMemory(Reservation reservation, long pageBytes) {
  /** Ranges are not cut short. */
  public static final long WHOLE = Long.MAX_VALUE;
}
