package io.holdfast.server.configuration.change;

import java.util.List;

/**
 * What someone proposes. Its changes are stored separately, and are immutable.
 *
 * @param id a random ID, which is part of the keys under which the changes are stored
 * @param author the user who created the draft; empty without authentication
 * @param authorSubject the author's OIDC identity; see {@link Identity#subject}
 * @param bytes the total size of the changed keys, and of their old and new values
 * @param parts the number of keys across which the encoded changes are stored
 * @param reached for a draft of a prefix that spans applications, such as {@code config/}: the
 *     application layers under that prefix that it changes
 * @param deadline when a temporary change is undone; {@link Deadline#NONE} for a permanent one
 * @param users the applications, as key prefixes, with which a changed layer was shared when the
 *     draft's rollout was last started
 */
public record Draft(
    String id,
    Purpose purpose,
    String message,
    String author,
    String authorSubject,
    long createdMillis,
    int keys,
    long bytes,
    int parts,
    List<String> layers,
    List<String> reached,
    Deadline deadline,
    List<String> users) {
  /**
   * The separator in {@code ID-DIGEST}, a longer form of a draft's ID. Other writes can alter which
   * properties a draft would change, and how. A reviewer then approves the draft with this longer
   * ID, whose digest identifies the property changes that the reviewer was shown.
   */
  public static final char REVIEW_MARK = '-';

  /** Returns a permanent draft whose changes are stored in {@code parts} keys. */
  public static Draft of(
      String id,
      Purpose purpose,
      String message,
      Identity author,
      long millis,
      List<Change> changes,
      int parts,
      List<String> layers) {
    long bytes = changes.stream().mapToLong(Change::sizeBytes).sum();
    return new Draft(
        id,
        purpose,
        message,
        author.name(),
        author.subject(),
        millis,
        changes.size(),
        bytes,
        parts,
        layers,
        List.of(),
        Deadline.NONE,
        List.of());
  }

  /** Returns the plain ID of a draft, without {@link #REVIEW_MARK} and the digest after it. */
  public static String ownId(String id) {
    int mark = id.indexOf(REVIEW_MARK);
    return mark < 0 ? id : id.substring(0, mark);
  }

  public Draft reaching(List<String> others) {
    return with(others, deadline, users);
  }

  public Draft with(Deadline other) {
    return with(reached, other, users);
  }

  public Draft usedBy(List<String> targets) {
    return with(reached, deadline, targets);
  }

  private Draft with(List<String> newReached, Deadline newDeadline, List<String> newUsers) {
    return new Draft(
        id,
        purpose,
        message,
        author,
        authorSubject,
        createdMillis,
        keys,
        bytes,
        parts,
        layers,
        newReached,
        newDeadline,
        newUsers);
  }

  public Identity writtenBy() {
    return new Identity(author, authorSubject);
  }
}
