package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.Changes;
import io.holdfast.server.cli.content.DryRunCheck;
import io.holdfast.server.error.EtcdError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.ServiceLoader;

/**
 * Finds out whether the store would refuse some changes. It sends them under a condition that is
 * never true, so the store's own checks decide and nothing is written.
 */
final class WriteChecks {
  private final Connection store;
  private final ServiceLoader<DryRunCheck> predictions = ServiceLoader.load(DryRunCheck.class);

  WriteChecks(Connection store) {
    this.store = store;
  }

  /** The approval rules that may refuse a direct write. It needs no write permission. */
  List<String> warnings(Changes changes) {
    List<String> warnings = new ArrayList<>();
    predictions.forEach(check -> warnings.addAll(check.warnings(store, changes.all())));
    warnings.replaceAll(text -> text.replace("holdfast draft create", "holdfast apply --draft"));
    return warnings;
  }

  /**
   * Throws if the user may not write a key of changes that fit one revision.
   *
   * @return false if the store has neither drafts nor large revisions, and so did not check
   */
  boolean checkPermissions(Changes changes) {
    List<KeyChange> impossible =
        changes.all().stream()
            .map(one -> new KeyChange(one.key(), Optional.empty(), OptionalLong.of(Long.MAX_VALUE)))
            .toList();
    try {
      Administration.of(store).rollouts().apply(impossible);
      return true;
    } catch (HoldfastException failed) {
      if (failed.errorState() != ErrorState.NOT_SUPPORTED
          && !failed.getMessage().startsWith(EtcdError.UPGRADE_ALL_MEMBERS.text())) {
        throw failed;
      }
      return false;
    }
  }

  /** Throws if a permission, a privilege or an approval is missing. */
  void checkDirectWrite(Changes changes) {
    for (List<Change> step : changes.steps()) {
      Compare never =
          Compare.number(
              KeyRange.single(step.get(0).key()), Compare.Target.VERSION, Compare.Relation.LESS, 0);
      List<Operation> writes = step.stream().flatMap(one -> one.operations().stream()).toList();
      try {
        store.txn(new TxnRequest(List.of(never), writes, List.of()));
      } catch (HoldfastException failed) {
        // These two judge the whole, and this is only a part of it.
        if (failed.errorState() != ErrorState.SCHEMA_VIOLATION
            && failed.errorState() != ErrorState.SPACE_EXCEEDED) {
          throw failed;
        }
      }
    }
  }
}
