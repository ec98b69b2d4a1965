package io.holdfast.server.configuration.model;

import io.holdfast.server.undo.Annotation;
import io.holdfast.server.undo.UndoEntry;
import java.util.List;

/**
 * One change of an application's list of named shared layers. It is stored as JSON, so renaming a
 * record component changes the stored format.
 *
 * @param author empty without authentication
 * @param approver empty if it needed no approval
 */
public record ListChange(
    List<String> before,
    List<String> after,
    String author,
    String approver,
    String message,
    long millis) {
  public ListChange {
    before = List.copyOf(before);
    after = List.copyOf(after);
  }

  /** Describes a change, such as {@code from none to kafka,db}. */
  public static String describe(List<String> before, List<String> after) {
    return "from " + describe(before) + " to " + describe(after);
  }

  private static String describe(List<String> list) {
    return list.isEmpty() ? "none" : String.join(",", list);
  }

  /** Returns a description for the history and for webhooks. */
  public String summary() {
    return "shared layers changed "
        + describe(before, after)
        + (approver.isEmpty() ? "" : ", approved by " + approver);
  }

  /**
   * Converts this change of an application's shared layers to an undo log entry, the form in which
   * the history reads writes. The entry has the change's author, time and message.
   */
  public UndoEntry asWrite(long revision) {
    return new UndoEntry(revision, revision, author, new Annotation(millis, message, summary()));
  }
}
