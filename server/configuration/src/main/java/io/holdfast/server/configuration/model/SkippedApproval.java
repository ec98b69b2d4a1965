package io.holdfast.server.configuration.model;

import io.holdfast.server.undo.UndoEntry;
import java.util.Optional;

/**
 * Who has skipped a required approval, and why. The history shows this at the end of an entry's
 * origin, as in "approval skipped by alice".
 *
 * @param user empty without authentication
 * @param reason empty if the user has the privilege to skip approvals and gave no reason
 */
public record SkippedApproval(String user, String reason) {

  /** Returns the skip that a history entry shows for its own user. It is only for display. */
  public static Optional<SkippedApproval> in(UndoEntry entry) {
    return Optional.of(new SkippedApproval(entry.user(), entry.annotation().message()))
        .filter(skip -> entry.annotation().origin().endsWith(skip.mark("")));
  }

  /** Whether a history entry is a skip by a direct write, which has no other origin. */
  public static boolean isDirect(UndoEntry entry) {
    return entry.annotation().origin().equals(new SkippedApproval(entry.user(), "").mark(""));
  }

  /** Appends "approval skipped by USER" to the origin of a history entry. */
  public String mark(String origin) {
    return (origin.isEmpty() ? "" : origin + ", ")
        + "approval skipped"
        + (user.isEmpty() ? "" : " by " + user);
  }
}
