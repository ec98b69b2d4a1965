package io.holdfast.driver.rollout;

import java.util.Optional;

/**
 * A rule that the keys under a prefix change only through a draft that someone other than its
 * author has approved.
 *
 * @param prefix ends with a slash; {@code config/shop/} also covers {@code config/shop,prod/}
 * @param approverRole the role that an approver needs besides write permission
 * @param approvers how many users must approve a draft, from 1 to 10
 * @param stages the stages that every rollout includes unless it is an emergency, each with its
 *     bake time, such as {@code 1@1m,100%}; empty for none
 */
public record ApprovalRule(
    String prefix, Optional<String> approverRole, int approvers, String stages) {
  /** Creates a rule that needs one approver, and no stages. */
  public ApprovalRule(String prefix, Optional<String> approverRole) {
    this(prefix, approverRole, 1, "");
  }
}
