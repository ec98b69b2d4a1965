package io.holdfast.server.configuration.change;

import io.holdfast.server.configuration.model.Plan;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.WriteFinding;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The predicted result of a series of writes, as one caller may see it (docs/adr/0070).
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
    List<List<WriteFinding>> findings,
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
}
