package io.holdfast.server.cli.content;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rollout.ApprovalRule;
import java.util.List;

/** Tells a dry run that the store would refuse its changes for lack of an approval. */
final class ApprovalPreview {
  private ApprovalPreview() {}

  /** One for each rule that covers a change. */
  static List<String> warnings(Connection store, Changes changes) {
    return rules(store).stream()
        .filter(
            rule ->
                changes.all().stream()
                    .anyMatch(one -> rule.covers(KeyRange.single(Key.of(one.key().toByteArray())))))
        .map(
            rule ->
                "warning: "
                    + rule.prefix()
                    + " requires approval, so these changes would be refused; use holdfast draft create")
        .toList();
  }

  private static List<ApprovalRule> rules(Connection store) {
    try {
      return Administration.of(store).rollouts().approvalRules().stream()
          .map(rule -> ApprovalRule.of(rule.prefix(), ""))
          .toList();
    } catch (HoldfastException failed) {
      if (failed.errorState() != ErrorState.NOT_SUPPORTED) {
        throw failed;
      }
      // Only etcd and earlier releases, which have no rules, lack the call.
      return List.of();
    }
  }
}
