package io.holdfast.driver.rollout;

import java.util.Optional;

/**
 * A rule that the keys under a prefix change only through a draft that someone other than its
 * author has approved.
 *
 * @param prefix ends with a slash; {@code config/shop/} also covers {@code config/shop,prod/}
 * @param approverRole the role that an approver needs besides write permission
 */
public record ApprovalRule(String prefix, Optional<String> approverRole) {}
