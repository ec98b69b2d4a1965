package io.holdfast.driver.admin;

import java.util.List;

/**
 * The result of {@link Maintenance#erase}.
 *
 * @param memberId the member whose files were erased
 * @param compactedRevision the revision to which the call compacted the history; 0 if it did not
 * @param remaining the files that may still contain plaintext; empty after a complete erasure
 */
public record Erasure(long memberId, long compactedRevision, List<Remaining> remaining) {
  /** Takes an unmodifiable copy of the list. */
  public Erasure {
    remaining = List.copyOf(remaining);
  }

  /**
   * A file that could not be erased.
   *
   * @param path its path on the member
   * @param reason the cause and the remedy
   */
  public record Remaining(String path, String reason) {}
}
