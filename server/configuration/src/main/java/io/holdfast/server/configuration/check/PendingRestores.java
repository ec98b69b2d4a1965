package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.StoreView;
import java.util.List;
import java.util.Optional;

/** Lets the schema check examine a write as if the temporary changes around it had been undone. */
public interface PendingRestores {
  /**
   * The effect of a write once a temporary change, and those that end before it, are undone.
   *
   * @param rollout the name of that change, if the caller may see it
   * @param restores the puts and deletes that would undo those changes without the write
   * @param write the write, with the values that its keys would have after the deadlines
   */
  record Future(Optional<String> rollout, List<Operation> restores, Command.Txn write) {}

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
