package io.holdfast.formats.text;

import java.util.List;
import java.util.stream.Collectors;

/**
 * An error or a note about a file.
 *
 * @param text names no flag, and quotes no value
 * @param remedies alternatives to each other
 */
public record Message(String text, List<Remedy> remedies) {
  public Message(String text, Remedy... remedies) {
    this(text, List.of(remedies));
  }

  /** That of an error, with remedies if it has any. */
  public static Message of(IllegalArgumentException error) {
    return error instanceof UnusableFileException unusable
        ? new Message(error.getMessage(), unusable.remedies())
        : new Message(error.getMessage());
  }

  /** A copy whose text starts with a place, such as a line. */
  public Message after(String place) {
    return new Message(place + text, remedies);
  }

  /** The text, and the remedies that the caller has. */
  public String worded(Remedy.Wording wording) {
    String options =
        remedies.stream()
            .flatMap(one -> wording.of(one).map(name -> name + " " + one.purpose()).stream())
            .collect(Collectors.joining(", or "));
    return options.isEmpty() ? text : text + "; use " + options;
  }
}
