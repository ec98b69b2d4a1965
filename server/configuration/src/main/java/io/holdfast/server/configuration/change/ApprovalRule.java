package io.holdfast.server.rollout;

import java.util.List;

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
public record ApprovalRule(String prefix, String approverRole, List<ApprovalRule> reached) {
  public ApprovalRule(String prefix, String approverRole) {
    this(prefix, approverRole, List.of());
  }

  public boolean isImplied() {
    return !reached.isEmpty();
  }

  /** Returns this rule if it is stored, or else the stored rules that imply it. */
  public List<ApprovalRule> stored() {
    return isImplied() ? reached : List.of(this);
  }
}
