package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.model.PendingRestore;
import io.holdfast.server.member.replica.StoreView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The temporary changes that have yet to be undone. A write is also checked as if they had been,
 * and the list of an application's properties shows them. The package {@code change} implements
 * this, because it depends on the checks.
 */
public interface PendingRestores {
  /**
   * The effect of a write once a temporary change, and those that end before it, are undone.
   *
   * @param rollout the name of that change, if the caller may see it
   * @param restores the puts and deletes that would undo those changes without the write
   * @param write the write, with the values that its keys would have after the deadlines
   */
  record Future(Optional<String> rollout, List<Operation> restores, Command.Txn write) {}

  /**
   * Returns the temporary changes in an application's layers that have yet to be undone, as far as
   * the caller may see them. Call it inside {@code ClientWork}.
   */
  List<PendingRestore> pendingRestores(StoreView store, Caller caller, ApplicationKeys application);

  /**
   * Returns the readable keys under some prefixes that the deadline of a temporary change will
   * write, each with the value that it has afterwards; an empty value means that it is deleted.
   * Call it inside {@code ClientWork}.
   *
   * @throws io.holdfast.server.error.StoreException DRAFT_CONFLICT if a document cannot be restored
   */
  Map<Octets, Optional<StoredValue>> lastingValues(
      StoreView store, Caller caller, List<String> prefixes);

  /** Whether a temporary change may affect a write. It reads no value, and does not block. */
  boolean mayAffect(Operation write);

  /**
   * Returns the effect of a write after each deadline, limited to the keys that the caller may
   * read. Call it inside {@code ClientWork}.
   *
   * @param store the stored keys
   * @param assumed the same, with the earlier writes of a preview
   */
  List<Future> futuresOf(Operation write, StoreView store, StoreView assumed, Caller caller);
}
