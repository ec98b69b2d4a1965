package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Identity;
import io.holdfast.server.configuration.model.OnCall;
import io.holdfast.server.configuration.model.SkippedApproval;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.undo.Annotation;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;

/**
 * Decides who may skip an approval: a user with the emergency-write privilege, or one who is on
 * call for the application and gives a reason. The parameter {@code keys} of its methods lists the
 * written keys that an approval rule could cover.
 */
final class Emergencies {
  private static final System.Logger LOGGER = System.getLogger(ApprovalCheck.class.getName());

  /**
   * Matches messages that do not count as a reason: blank ones, and the command line's default for
   * a rollback.
   */
  private static final Pattern NO_REASON =
      Pattern.compile("[\\p{Z}\\p{C}]*|Roll back to revision \\d+");

  private final MemberContext member;
  private final LongAdder total = new LongAdder();

  Emergencies(MemberContext member) {
    this.member = member;
  }

  long total() {
    return total.sum();
  }

  boolean maySkip(Caller caller, List<KeyRange> keys) {
    return hasPrivilege(caller) || isOnCall(caller, keys);
  }

  /** Whether a request asks to skip an approval, and {@link #admit} would allow that. */
  boolean wouldAdmit(Requester who, List<KeyRange> keys) {
    return who.has(Exemption.EMERGENCY) && maySkip(who.caller(), keys) && !lacksReason(who);
  }

  private boolean lacksReason(Requester who) {
    return !hasPrivilege(who.caller()) && NO_REASON.matcher(who.annotation().message()).matches();
  }

  private boolean hasPrivilege(Caller caller) {
    return member.applier().auth().hasPrivilege(caller, Privilege.EMERGENCY_WRITE);
  }

  private boolean isOnCall(Caller caller, List<KeyRange> keys) {
    List<KeyRange> own =
        OnCall.applicationsOf(member.applier().auth().permissionsOf(caller)).stream()
            .flatMap(application -> application.ownPrefixes().stream())
            .map(KeyRange::prefix)
            .toList();
    return !keys.isEmpty()
        && keys.stream().allMatch(one -> own.stream().anyMatch(range -> range.containsAll(one)));
  }

  /**
   * Lets a direct write skip its approval, as {@link #admit} does. Returns the requester with an
   * annotation that shows the skipped approval in the history.
   */
  Requester admitWrite(Requester who, List<KeyRange> keys, StoreException refusal) {
    if (who.has(Exemption.EMERGENCY)
        && !hasPrivilege(who.caller())
        && isOnCall(who.caller(), keys)
        && keys.stream()
            .anyMatch(one -> member.applier().undo().layers().of(one.start()).isEmpty())) {
      throw new StoreException(
          EtcdError.APPROVAL_REQUIRED,
          "these keys have no history that would record a skipped approval; create a draft, and"
              + " start it with --emergency");
    }
    Annotation given = who.annotation();
    return who.as(admit(who, keys, refusal), who.exemptions())
        .annotated(
            new Annotation(
                given.timeMillis(),
                given.message(),
                skipOf(who).mark(given.origin()),
                given.reserve()));
  }

  /**
   * Lets a request skip an approval, and returns the caller with an emergency mark for the audit
   * log. Throws {@code refusal} if the request does not ask for an emergency, EMERGENCY_DENIED if
   * the caller may not skip approvals, and APPROVAL_REQUIRED if a required reason is missing.
   */
  Caller admit(Requester who, List<KeyRange> keys, StoreException refusal) {
    Caller caller = who.caller();
    if (!who.has(Exemption.EMERGENCY)) {
      throw refusal;
    }
    if (!maySkip(caller, keys)) {
      throw EtcdError.EMERGENCY_DENIED.asException();
    }
    if (lacksReason(who)) {
      throw new StoreException(
          EtcdError.APPROVAL_REQUIRED,
          "you may skip it only with a reason; add -m REASON, or the header Holdfast-Message");
    }
    if (!who.has(Exemption.DRY_RUN)) {
      total.increment();
      LOGGER.log(
          System.Logger.Level.WARNING,
          "emergency write by " + caller.describe() + ", despite: " + refusal.getMessage());
    }
    return caller.from(caller.origin().marked("+emergency"));
  }

  private static SkippedApproval skipOf(Requester who) {
    return new SkippedApproval(Identity.of(who.caller()).name(), who.annotation().message());
  }

  /** Returns the event that records what a user has skipped, and why. */
  static Event event(Event.Kind skipped, Requester who, long nowMillis) {
    return Event.of(
        skipped, Identity.of(who.caller()).name(), nowMillis, who.annotation().message());
  }
}
