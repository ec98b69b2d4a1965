package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.mvcc.Key;
import java.util.List;
import java.util.Map;

/**
 * A rollout as one user sees it. The response to a write has only the rollout and its review.
 *
 * @param draftId the draft's ID or, for a possible approver, the ID to approve it with; see {@link
 *     ApprovedEffects#reviewId}
 * @param revertedBy the name of the revert that has undone it, or an empty text
 * @param keepRequestedBy the user who waits for approval to make it permanent, or an empty text
 * @param actions what the user can do with it now, each with what to know first
 */
public record Status(
    Rollout rollout,
    String draftId,
    Review review,
    Uptake uptake,
    String revertedBy,
    String keepRequestedBy,
    Map<Actions.Action, String> actions) {

  /**
   * Where a draft stands on its way to a start.
   *
   * @param approvers whose approvals count now; once it has started, whose counted then
   * @param conflicts the keys that have changed since it was created
   * @param outdated why it has become pointless, or an empty text
   * @param inInbox whether it waits for this user, as its approver or its author
   */
  public record Review(
      List<String> approvers,
      boolean needsApproval,
      boolean mayApprove,
      List<Key> conflicts,
      String outdated,
      boolean inInbox) {
    static Review of(List<String> approvers, boolean needsApproval) {
      return new Review(approvers, needsApproval, false, List.of(), "", false);
    }
  }

  /** Returns the status of a record that is ready to be shown, without reading anything. */
  public static Status of(Rollout shown) {
    return new Status(
        shown,
        shown.draft().id(),
        Review.of(shown.timeline().approversOfRun(), false),
        Uptake.NONE,
        "",
        "",
        Map.of());
  }

  /** Returns the status of a draft whose effect has not changed since any approval. */
  static Status of(Permissions viewer, Rollout draft, Approval approval) {
    return of(viewer.shown(draft))
        .with(
            Review.of(
                approval.approvers(viewer.auth(), draft),
                approval.lacksApprover(viewer.auth(), draft)));
  }

  public Status with(Rollout shown) {
    return new Status(shown, draftId, review, uptake, revertedBy, keepRequestedBy, actions);
  }

  Status withId(String id) {
    return new Status(rollout, id, review, uptake, revertedBy, keepRequestedBy, actions);
  }

  Status with(Review other) {
    return new Status(rollout, draftId, other, uptake, revertedBy, keepRequestedBy, actions);
  }

  Status with(Map<Actions.Action, String> possible) {
    return new Status(rollout, draftId, review, uptake, revertedBy, keepRequestedBy, possible);
  }

  RolloutUseCases.Name name() {
    return new RolloutUseCases.Name(rollout.title() + "@" + draftId, "");
  }
}
