package io.holdfast.server.rollout.approval;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.DryRunCheck;
import io.holdfast.server.cli.content.KeyContent;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.rollout.ApprovalRule;
import io.holdfast.server.rollout.Value;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Tells a dry run that the store would refuse its changes for lack of an approval. */
public final class ApprovalPreview implements DryRunCheck {
  /** Read once: a command asks for each application, and has one store. */
  private List<ApprovalRule> rules;

  /** One for each rule that covers a change. */
  @Override
  public List<String> warnings(Connection store, List<Change> changes) {
    if (rules == null) {
      rules = rules(store);
    }
    if (rules.isEmpty()) {
      return List.of();
    }
    return new Coverage(new ApprovalRules(rules, 0), Optional.empty(), key -> true)
            .addAll(
                changes.stream()
                    .map(
                        one ->
                            new io.holdfast.server.rollout.Change(
                                Key.of(one.key().toByteArray()),
                                one.before().map(ApprovalPreview::value),
                                one.after().map(ApprovalPreview::value),
                                OptionalLong.empty()))
                    .toList())
            .rules()
            .stream()
            .map(
                rule ->
                    "warning: "
                        + rule.prefix()
                        + " requires approval, so these changes may be refused; use holdfast draft create")
            .toList();
  }

  private static Value value(KeyContent held) {
    return Value.of(
        held.value().toByteArray(), held.contentType().orElse(Bytes.EMPTY).toByteArray());
  }

  private static List<ApprovalRule> rules(Connection store) {
    try {
      return Administration.of(store).rollouts().approvalRules().stream()
          .map(rule -> new ApprovalRule(rule.prefix(), ""))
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
