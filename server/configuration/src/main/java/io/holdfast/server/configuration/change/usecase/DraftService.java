package io.holdfast.server.member.usecase;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Lets other features create drafts, and read or set approval rules. */
public interface DraftService {
  /**
   * An approval rule.
   *
   * @param approverRole empty if any other user who may write the keys can approve
   */
  record Rule(String prefix, String approverRole) {
    /** Whether the rule's prefix is inside the application, or contains it. */
    public boolean concerns(ApplicationKeys application) {
      return application.isOwn(prefix) || application.target().startsWith(prefix);
    }
  }

  /**
   * A put, or a delete if there is no value.
   *
   * @param modRevision the revision that the key must still have; 0 if it must not exist
   */
  record Write(Octets key, Optional<StoredValue> value, long modRevision) {}

  /**
   * A draft to create.
   *
   * @param leftOut the keys that were not copied into the draft because they hold secrets; they are
   *     named in a note for its reviewers
   */
  record Proposal(
      String name,
      ApplicationKeys application,
      String message,
      List<Write> writes,
      List<String> leftOut) {}

  /**
   * A draft that was created.
   *
   * @param reference its name and environment, such as {@code release@shop,prod}
   */
  record Created(String reference, String id, boolean needsApproval) {}

  /**
   * The writes that will undo a temporary change at its deadline.
   *
   * @param reference identifies the rollout that made the change, as {@code NAME@DRAFT-ID}
   * @param detail why undoing the change fails or will fail; otherwise empty
   * @param writes the value to restore for each key; an empty value deletes the key
   */
  record PendingRestore(
      String reference,
      List<String> layers,
      long durationMillis,
      long dueMillis,
      boolean failing,
      String detail,
      Map<Octets, Optional<StoredValue>> writes) {}

  /**
   * Returns the temporary changes in an application's layers that have yet to be undone, as far as
   * the caller may see them. Call it inside {@code ClientWork}.
   */
  List<PendingRestore> pendingRestores(StoreView store, Caller caller, ApplicationKeys application);

  /** Returns the approval rules that the caller may see. Call it inside {@code ClientWork}. */
  List<Rule> rules(StoreView store, Caller caller);

  /**
   * Returns why an application's list of named shared layers must not change now, such as a rollout
   * in progress. Call it inside {@code ClientWork}.
   */
  Optional<String> obstacleToUses(StoreView store, ApplicationKeys before, ApplicationKeys after);

  /**
   * Returns why a user cannot approve an application's new list of shared layers, or empty if they
   * can.
   */
  Optional<String> objectionToUses(
      Caller approver, ApplicationKeys application, LayerRecord.Proposal proposal);

  /**
   * Writes the keys that record which named shared layers an application uses.
   *
   * @param root the key prefix under which the application is stored, such as {@code config/}
   * @param revision the revision at which the caller's permissions were checked
   * @param conditions what must hold for the writes to be applied
   * @return the revision of the writes; empty if a condition fails, or if an approval rule or a
   *     rollout under {@code root} has been written since that revision
   */
  CompletionStage<Optional<Long>> writeUses(
      Requester who, String root, long revision, List<Compare> conditions, List<Operation> writes);

  /** Sets an approval rule. Requires root. */
  CompletionStage<?> requireApproval(Caller caller, Rule rule);

  CompletionStage<Response<Created>> create(Requester who, Proposal proposal);
}
