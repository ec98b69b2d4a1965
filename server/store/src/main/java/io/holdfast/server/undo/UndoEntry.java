package io.holdfast.server.undo;

/**
 * One change of a layer. Consecutive revisions of one writer that only write the same values again
 * share an entry.
 *
 * @param user empty without authentication, and for the cluster itself
 */
public record UndoEntry(long firstRevision, long lastRevision, String user, Annotation annotation) {
  boolean hasSameWriter(UndoEntry other) {
    return user.equals(other.user) && annotation.at(0).equals(other.annotation.at(0));
  }
}
