package io.holdfast.driver.admin;

import java.util.Objects;

/**
 * An alarm, which restricts the store until it is disarmed.
 *
 * @param memberId the member that raised it
 * @param kind the type of alarm
 */
public record Alarm(long memberId, Kind kind) {
  /** The types of alarm. */
  public enum Kind {
    /** The space quota is exhausted, and writes are rejected. */
    NO_SPACE,
    /** The member's data differs from that of the other members. */
    CORRUPT,
    /** A type that this version of the driver does not know. */
    OTHER
  }

  /** Rejects null arguments. */
  public Alarm {
    Objects.requireNonNull(kind, "kind");
  }
}
