package io.holdfast.server.service;

import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The predicted result of a series of writes, as one caller may see it (docs/adr/0078).
 *
 * @param writes the effect on each key, with one list per revision
 * @param findings the refusals and warnings, with one list per revision
 * @param usage what the writes add to each quota, under a name that the quota's check chooses
 * @param draftId the ID with which the caller can approve exactly this result; present only in the
 *     preview of a stored draft that awaits the caller's approval
 */
public record Preview(
    List<List<Write>> writes,
    Plan plan,
    List<List<Finding>> findings,
    Map<String, Long> usage,
    Optional<String> draftId) {
  /**
   * The effect on one key.
   *
   * @param unexamined true if none of the applications in the plan reads the key, so that its
   *     effect on properties is unknown
   */
  public record Write(Key key, Action action, boolean secret, boolean unexamined) {}

  /** What happens to a key; unknown if the caller may not read it. */
  public enum Action {
    UNKNOWN,
    CREATE,
    UPDATE,
    DELETE,
    NONE
  }

  /** The cause of a finding, by which a client chooses the remedy. */
  public enum Kind {
    OTHER,
    PERMISSION,
    APPROVAL,
    SCHEMA,
    QUOTA,
    SIZE,
    CONFLICT,
    RESERVED_KEY,
    DRAFT_NAME,
    SPACE
  }

  /**
   * A reason for which a write would be refused, or a warning about it.
   *
   * @param refusal true if the write would be refused, false for a warning
   * @param key the key or prefix concerned; empty if the finding is about the whole write
   * @param message describes the cause. It quotes no stored value, and suggests no command to run
   */
  public record Finding(Kind kind, boolean refusal, String key, String property, String message) {
    public static Finding refusal(Kind kind, String key, String message) {
      return new Finding(kind, true, key, "", message);
    }

    public static Finding refusal(Kind kind, String key, StoreException error) {
      return refusal(kind, key, error.detail().orElseGet(error::summary));
    }
  }
}
