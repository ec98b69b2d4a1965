package io.holdfast.server.rollout;

import java.util.List;

/**
 * The metadata of a draft. Its changes are stored separately, and are immutable.
 *
 * @param id a random ID, which is part of the keys under which the changes are stored
 * @param author the user who created the draft; empty without authentication
 * @param authorSubject the author's OIDC identity; see {@link Identity#subject}
 * @param bytes the total size of the changed keys, and of their old and new values
 * @param parts the number of keys across which the encoded changes are stored
 * @param reached for a draft of a prefix that spans applications, such as {@code config/}: the
 *     application layers under that prefix that it changes
 * @param users the applications, as key prefixes, with which a changed layer was shared when the
 *     draft's rollout was last started
 * @param approver the user who approved the draft; empty until then
 * @param approverRoles the roles that the approval rules required of the approver
 * @param deadline when a temporary change is undone; {@link Deadline#NONE} for a permanent one
 */
public record Draft(
    String id,
    String message,
    String author,
    String authorSubject,
    long createdMillis,
    int keys,
    long bytes,
    int parts,
    List<String> layers,
    List<String> reached,
    String approver,
    List<String> approverRoles,
    Signature approval,
    Rejection rejection,
    Deadline deadline,
    List<String> users) {

  /**
   * The separator in {@code ID-DIGEST}, a longer form of a draft's ID. Other writes can alter which
   * properties a draft would change, and how. A reviewer then approves the draft with this longer
   * ID, whose digest identifies the property changes that the reviewer was shown.
   */
  public static final char REVIEW_MARK = '-';

  /** Creates a draft without a deadline. */
  public Draft(
      String id,
      String message,
      String author,
      String authorSubject,
      long createdMillis,
      int keys,
      long bytes,
      int parts,
      List<String> layers,
      List<String> reached,
      String approver,
      List<String> approverRoles,
      Signature approval,
      Rejection rejection) {
    this(
        id,
        message,
        author,
        authorSubject,
        createdMillis,
        keys,
        bytes,
        parts,
        layers,
        reached,
        approver,
        approverRoles,
        approval,
        rejection,
        Deadline.NONE,
        List.of());
  }

  /** Returns the plain ID of a draft, without {@link #REVIEW_MARK} and the digest after it. */
  public static String ownId(String id) {
    int mark = id.indexOf(REVIEW_MARK);
    return mark < 0 ? id : id.substring(0, mark);
  }

  public Draft approvedBy(String user, List<String> roles, Signature signature) {
    return new Draft(
        id,
        message,
        author,
        authorSubject,
        createdMillis,
        keys,
        bytes,
        parts,
        layers,
        reached,
        user,
        roles,
        signature,
        Rejection.NONE,
        deadline,
        users);
  }

  /** Returns a copy without the approval, for use when the approval is no longer valid. */
  public Draft withoutApproval() {
    return rejected(rejection);
  }

  /**
   * Returns a copy that is marked as rejected. It also removes any approval, so that a member of an
   * earlier release, which ignores rejections, refuses to start the draft too.
   */
  public Draft rejected(Rejection by) {
    return new Draft(
        id,
        message,
        author,
        authorSubject,
        createdMillis,
        keys,
        bytes,
        parts,
        layers,
        reached,
        "",
        List.of(),
        Signature.NONE,
        by,
        deadline,
        users);
  }

  public Draft reaching(List<String> others) {
    return new Draft(
        id,
        message,
        author,
        authorSubject,
        createdMillis,
        keys,
        bytes,
        parts,
        layers,
        others,
        approver,
        approverRoles,
        approval,
        rejection,
        deadline,
        users);
  }

  public Draft with(Deadline other) {
    return new Draft(
        id,
        message,
        author,
        authorSubject,
        createdMillis,
        keys,
        bytes,
        parts,
        layers,
        reached,
        approver,
        approverRoles,
        approval,
        rejection,
        other,
        users);
  }

  public Draft usedBy(List<String> targets) {
    return new Draft(
        id,
        message,
        author,
        authorSubject,
        createdMillis,
        keys,
        bytes,
        parts,
        layers,
        reached,
        approver,
        approverRoles,
        approval,
        rejection,
        deadline,
        targets);
  }

  public Identity writtenBy() {
    return new Identity(author, authorSubject);
  }

  public boolean isRejected() {
    return !rejection.user().isEmpty();
  }
}
