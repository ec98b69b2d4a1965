package io.holdfast.server.reserved;

import java.util.random.RandomGenerator;

/**
 * A read-only member is a learner whose id begins with {@code 7ead0000}. Every release stores and
 * passes on ids, so none can lose the mark; see ADR 8.
 */
public final class ReadOnlyIds {
  private static final long MARK = 0x7ead0000L;

  private ReadOnlyIds() {}

  public static long of(int random) {
    return (MARK << Integer.SIZE) | Integer.toUnsignedLong(random);
  }

  /** An ID for any other member. Random, so that no two members ever get the same one. */
  public static long randomOther(RandomGenerator random) {
    long id = random.nextLong();
    return id == 0 || includes(id) ? randomOther(random) : id;
  }

  public static boolean includes(long memberId) {
    return (memberId >>> Integer.SIZE) == MARK;
  }
}
