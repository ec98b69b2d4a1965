package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.KeyRange;
import java.util.List;

/**
 * Lets a feature hide the earlier revisions of some keys from a caller. To that caller's reads and
 * watches, the revisions are compacted.
 */
@FunctionalInterface
public interface HiddenRevisions {
  /**
   * Returns the oldest revision at which a caller may read a range if that is later than {@code
   * revision}, and otherwise 0. Check the caller's permissions first: a member that knows a new
   * permission also knows the writes before it.
   */
  long hiddenUntil(Caller caller, KeyRange range, long revision);

  /** Throws COMPACTED if an operation reads a revision that is hidden from the caller. */
  default void check(Caller caller, Operation operation) {
    if (operation instanceof Operation.Range read
        && hiddenUntil(caller, read.query().range(), read.query().revision()) > 0) {
      throw EtcdError.COMPACTED.asException();
    } else if (operation instanceof Command.Txn txn) {
      txn.success().forEach(inner -> check(caller, inner));
      txn.failure().forEach(inner -> check(caller, inner));
    }
  }

  /** Hides what any element of a list hides. The list may still grow. */
  static HiddenRevisions anyOf(List<HiddenRevisions> all) {
    return (caller, range, revision) -> {
      long oldest = 0;
      for (HiddenRevisions one : all) {
        oldest = Math.max(oldest, one.hiddenUntil(caller, range, revision));
      }
      return oldest;
    };
  }
}
