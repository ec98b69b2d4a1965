package io.holdfast.server.member.usecase;

import com.google.common.base.Strings;
import io.holdfast.server.undo.Annotation;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Who has skipped a required approval, and why. A history entry records this at the end of its
 * free-text origin field, as in "approval skipped by alice", because clients of every release
 * display that field. This record is stored too, so renaming a component changes the stored format.
 *
 * @param user empty without authentication
 * @param reason empty if the user has the privilege to skip approvals and gave no reason
 */
public record SkippedApproval(String user, String reason) {
  private static final String WORDS = "approval skipped";
  private static final Pattern MARK = Pattern.compile("(?s)(?:^|, )" + WORDS + "(?: by (.+))?$");
  private static final Pattern DESCRIPTION =
      Pattern.compile("(?s)" + WORDS + "(?: by (.+?))?(?:: (.*))?");

  /**
   * Returns who skipped an approval, if a history entry's origin says that someone did. The reason
   * is the entry's whole message.
   */
  public static Optional<SkippedApproval> in(Annotation annotation) {
    Matcher mark = MARK.matcher(annotation.origin());
    return mark.find()
        ? Optional.of(new SkippedApproval(Strings.nullToEmpty(mark.group(1)), annotation.message()))
        : Optional.empty();
  }

  /** Parses a text that {@link #describe} has returned. */
  public static Optional<SkippedApproval> parse(String text) {
    Matcher found = DESCRIPTION.matcher(text);
    return found.matches()
        ? Optional.of(
            new SkippedApproval(
                Strings.nullToEmpty(found.group(1)), Strings.nullToEmpty(found.group(2))))
        : Optional.empty();
  }

  /** Returns the user and the reason as one text. */
  public String describe() {
    return mark("") + (reason.isEmpty() ? "" : ": " + reason);
  }

  /**
   * Whether a history entry is a direct write that skipped its approval, as opposed to one that a
   * rollout published.
   */
  public static boolean isDirect(Annotation annotation) {
    return annotation.origin().startsWith(WORDS);
  }

  /** Appends "approval skipped by USER" to the origin of a history entry. */
  public String mark(String origin) {
    return (origin.isEmpty() ? "" : origin + ", ") + WORDS + (user.isEmpty() ? "" : " by " + user);
  }
}
