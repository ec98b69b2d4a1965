package io.holdfast.server.rollout;

import java.util.List;

/**
 * The metadata of a draft. Its changes are stored separately, and are immutable.
 *
 * @param id random; names the keys that hold the changes
 * @param author empty without authentication
 * @param authorSubject see {@link Identity#subject}
 * @param bytes the size of the keys, and of the values before and after
 * @param parts the number of keys across which the encoded changes are stored
 * @param reached the application layers that it changes, if its target is a prefix that spans
 *     applications, such as {@code config/}
 * @param users the prefixes of the applications with which a changed layer was shared when the
 *     draft's rollout was last started
 * @param approver empty until it is approved
 * @param approverRoles the roles that the rules required of the approver
 * @param deadline {@link Deadline#NONE} for a permanent change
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
   * The separator in {@code ID-DIGEST}, the longer form of the ID with which a reviewer approves a
   * draft. It is used once other writes have altered the draft's effect on the properties. The
   * digest identifies the effect that the reviewer was shown.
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
