package io.holdfast.server.member.duty;

import java.time.Duration;
import java.util.function.LongConsumer;

/**
 * Something that a member does by itself, again and again, besides answering requests. {@link
 * Duties} has the list.
 */
public interface Duty {
  /** What it does, as figures and logs tell it. */
  String name();

  /** The time between two turns. Rounded up to {@link #TICK}. */
  Duration period();

  /** The time from the member's start to the first turn. */
  default Duration firstDelay() {
    return period();
  }

  /** Whether only the leader does it. */
  default boolean leaderOnly() {
    return false;
  }

  /**
   * One turn, never two at once. Short, as the others wait: what takes long goes to a worker.
   *
   * @param nowNanos monotonic
   */
  void run(long nowNanos);

  /** How often is looked for what is due. */
  Duration TICK = Duration.ofMillis(100);

  /** A duty of every member, at every tick. */
  static Duty atEveryTick(String name, LongConsumer turn) {
    return new Duty() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public Duration period() {
        return TICK;
      }

      @Override
      public void run(long nowNanos) {
        turn.accept(nowNanos);
      }
    };
  }
}
