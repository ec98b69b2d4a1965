package io.holdfast.server.backupfile.archive;

import java.time.Instant;

/**
 * A member's progress in the log at one moment.
 *
 * @param index the index of the last applied entry
 * @param millis epoch milliseconds by the member's clock; never decreases among the entries
 *     archived after one base snapshot
 */
public record Position(long index, long revision, long millis) {
  public Instant time() {
    return Instant.ofEpochMilli(millis);
  }

  Position at(long otherMillis) {
    return new Position(index, revision, otherMillis);
  }

  @Override
  public String toString() {
    return "revision " + revision + " (" + time() + ")";
  }
}
