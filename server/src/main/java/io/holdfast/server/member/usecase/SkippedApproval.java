package io.holdfast.server.member.usecase;

import com.google.common.base.Strings;
import io.holdfast.server.undo.Annotation;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Who has skipped a required approval, and why. The history has it at the end of an entry's origin,
 * which clients of every release show. The names of the components are a stored format.
 *
 * @param user empty without authentication
 * @param reason empty if a user with the privilege gave none
 */
public record SkippedApproval(String user, String reason) {
  private static final String WORDS = "approval skipped";
  private static final Pattern MARK = Pattern.compile("(?s)(?:^|, )" + WORDS + "(?: by (.+))?$");
  private static final Pattern DESCRIPTION =
      Pattern.compile("(?s)" + WORDS + "(?: by (.+?))?(?:: (.*))?");

  /** Reads the mark of a history entry. The reason is the entry's whole message. */
  public static Optional<SkippedApproval> in(Annotation annotation) {
    Matcher mark = MARK.matcher(annotation.origin());
    return mark.find()
        ? Optional.of(new SkippedApproval(Strings.nullToEmpty(mark.group(1)), annotation.message()))
        : Optional.empty();
  }

  /** Reads what {@link #describe} has written. */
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

  /** Whether a write has skipped an approval without a rollout. */
  public static boolean isDirect(Annotation annotation) {
    return annotation.origin().startsWith(WORDS);
  }

  /** Returns the origin of a history entry with this mark. */
  public String mark(String origin) {
    return (origin.isEmpty() ? "" : origin + ", ") + WORDS + (user.isEmpty() ? "" : " by " + user);
  }
}
