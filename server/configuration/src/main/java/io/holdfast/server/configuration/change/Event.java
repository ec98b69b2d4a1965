package io.holdfast.server.configuration.change;

import java.util.Arrays;
import java.util.List;

/**
 * Something that has happened to a draft or rollout. It is part of a stored record, and is never
 * rewritten.
 *
 * @param user who did it; empty if it was automatic, or without authentication
 * @param millis when, by the clock of the member that stored it; 0 if unknown
 * @param detail the reason, if there is one. It quotes no value and no instance's report
 * @param other the revert or request that the event is about
 * @param signature for an approval, what is needed to check the approver's permissions again
 * @param roles for an approval, the roles that the rules required of the approver
 */
public record Event(
    Kind kind,
    String user,
    long millis,
    String detail,
    Link other,
    Signature signature,
    List<String> roles) {

  /** What has happened. The names are stored. */
  public enum Kind {
    CREATED("created"),
    APPROVED("approved"),
    REJECTED("rejected"),
    /** Other changes have altered the draft's effect, so the approvals so far do not count. */
    APPROVAL_ENDED("earlier approvals ended"),
    STARTED("started"),
    APPROVAL_SKIPPED("approval skipped"),
    STAGES_SKIPPED("required stages skipped"),
    PAUSED("paused"),
    RESUMED("resumed"),
    PROMOTED("promoted"),
    COMPLETED("completed"),
    ABORTED("aborted"),
    ROLLED_BACK("rolled back automatically"),
    RESTARTS_STOPPED("restarts stopped"),
    RESTARTS_FAILED("restarts stopped automatically"),
    REVERTED("reverted"),
    KEEP_REQUESTED("asked to be made permanent"),
    KEPT("made permanent"),
    RESTORE_FAILED("restore failed"),
    RESTORED("restored automatically at its deadline");

    private final String words;

    Kind(String words) {
      this.words = words;
    }
  }

  public static Event of(Kind kind, String user, long millis, String detail) {
    return new Event(kind, user, millis, detail, Link.NONE, Signature.NONE, List.of());
  }

  public static Event approval(String user, long millis, Signature signature, List<String> roles) {
    return new Event(Kind.APPROVED, user, millis, "", Link.NONE, signature, roles);
  }

  public Event about(Link link) {
    return new Event(kind, user, millis, detail, link, signature, roles);
  }

  /** Returns a copy to show to a user who may not see the detail. */
  public Event withDetail(String shown) {
    return new Event(kind, user, millis, shown, other, signature, roles);
  }

  public boolean is(Kind... kinds) {
    return Arrays.asList(kinds).contains(kind);
  }

  public Identity actor() {
    return new Identity(user, signature.subject());
  }

  /** Returns what has happened and who did it, such as "paused by ann". */
  public String headline() {
    return kind.words + (user.isEmpty() ? "" : " by " + user);
  }

  public String describe() {
    return headline()
        + (other.exists() ? " (" + other.title() + ")" : "")
        + (detail.isEmpty() ? "" : ": " + detail);
  }
}
