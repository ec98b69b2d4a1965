package io.holdfast.formats.text;

import java.util.List;
import java.util.stream.Collectors;

/**
 * An error or a note about a file.
 *
 * @param text the text. It never quotes a value, and leaves command-line flags to the remedies
 * @param remedies alternative ways to solve the problem
 */
public record Message(String text, List<Remedy> remedies) {
  public Message(String text, Remedy... remedies) {
    this(text, List.of(remedies));
  }

  /** Returns the message of an exception, with its remedies if it has any. */
  public static Message of(IllegalArgumentException error) {
    return error instanceof UnusableFileException unusable
        ? new Message(error.getMessage(), unusable.remedies())
        : new Message(error.getMessage());
  }

  /** Returns a copy with a location, such as a line number, prepended to the text. */
  public Message after(String place) {
    return new Message(place + text, remedies);
  }

  /**
   * Returns the text followed by its remedies, as in "...; use --document to store the file whole".
   * Remedies that {@code wording} has no name for are omitted.
   */
  public String worded(Remedy.Wording wording) {
    String options =
        remedies.stream()
            .flatMap(one -> wording.of(one).map(name -> name + " " + one.purpose()).stream())
            .collect(Collectors.joining(", or "));
    return options.isEmpty() ? text : text + "; use " + options;
  }
}
