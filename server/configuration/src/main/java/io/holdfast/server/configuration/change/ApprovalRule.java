package io.holdfast.server.configuration.change;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.configuration.change.machine.Stage;
import io.holdfast.server.configuration.model.StoredJson;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.List;
import java.util.Optional;

/**
 * A rule that the keys and properties under a prefix change only through an approved draft.
 *
 * <p>A shared layer can also be under an <em>implied</em> rule, which is not stored. It applies to
 * a change that no stored rule covers, but that reaches the protected profiles of other
 * applications.
 *
 * @param approverRole the role that an approver needs; empty for none
 * @param reached for an implied rule, the rules of those applications. An approver for any one of
 *     them can approve the change
 */
public record ApprovalRule(
    String prefix, String approverRole, Policy policy, List<ApprovalRule> reached) {
  /**
   * What a rule requires besides a role. It is stored as JSON, under the rule's key with {@link
   * #SUFFIX}. A rule without that key has {@link #PLAIN}.
   *
   * @param approvers how many users other than the author must approve a draft
   * @param stages the stages that every rollout includes, unless it is an emergency or an undo
   */
  public record Policy(int approvers, List<Stage> stages) {
    public static final String SUFFIX = "policy";
    public static final Policy PLAIN = new Policy(1, List.of());

    /** The policy of a new application: one instance tries a change for a minute, and then all. */
    public static final Policy CANARY =
        new Policy(1, List.of(new Stage("1", 60_000), new Stage("100%", 0)));

    private static final int APPROVERS_MAX = 10;

    /** Throws INVALID_ROLLOUT if the number is out of range. */
    public Policy {
      if (approvers < 1 || approvers > APPROVERS_MAX) {
        throw Change.invalid("a rule needs 1 to " + APPROVERS_MAX + " approvers");
      }
    }
  }

  public ApprovalRule(String prefix, String approverRole, Policy policy) {
    this(prefix, approverRole, policy, List.of());
  }

  public ApprovalRule(String prefix, String approverRole) {
    this(prefix, approverRole, Policy.PLAIN);
  }

  /** Returns the keys and values that store this rule. */
  public List<Operation> writes() {
    Key ofPolicy = RolloutKeys.approval(prefix + Policy.SUFFIX);
    return List.of(
        Command.Put.of(RolloutKeys.approval(prefix), Key.of(approverRole).bytes()),
        policy.equals(Policy.PLAIN)
            ? new Command.DeleteRange(KeyRange.single(ofPolicy), false)
            : Command.Put.of(ofPolicy, StoredJson.write(policy)));
  }

  /**
   * Reads the rule of a prefix. A policy that cannot be read may have required anything, so it
   * counts as the strictest until the rule is set again.
   */
  static ApprovalRule read(RolloutReader reader, String prefix, String approverRole) {
    Key key = RolloutKeys.approval(prefix + Policy.SUFFIX);
    Optional<Policy> policy =
        reader
            .pair(key)
            .map(
                pair ->
                    StoredJson.read(pair.value(), Policy.class)
                        .or(() -> RolloutJson.unreadable(key))
                        .orElse(new Policy(Policy.APPROVERS_MAX, Policy.CANARY.stages)));
    return new ApprovalRule(prefix, approverRole, policy.orElse(Policy.PLAIN));
  }

  public boolean isImplied() {
    return !reached.isEmpty();
  }

  /** Returns this rule if it is stored, or else the stored rules that imply it. */
  public List<ApprovalRule> stored() {
    return isImplied() ? reached : List.of(this);
  }

  /** Whether the rule's prefix is inside the application, or contains it. */
  public boolean concerns(ApplicationKeys application) {
    return application.isOwn(prefix) || application.target().startsWith(prefix);
  }
}
