package io.holdfast.server.cli.access;

import io.holdfast.server.cli.text.Notes;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Filter;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** Prints the warnings that the store returns with a response, which the driver logs. */
public final class StoreNotes {
  private static final String ACCEPTED = "the write was accepted, but ";
  private static final String ALSO = "; also, ";
  private static final String CUT = "...";

  private StoreNotes() {}

  /** Starts printing the store's warnings. The caller must keep the returned logger reachable. */
  static Logger printing() {
    Logger notes = logger();
    notes.setFilter(printer(Optional::of));
    return notes;
  }

  /**
   * Runs {@code creation}, which creates a draft, and prints the store's warnings except those
   * already {@code printed} by the draft's preview.
   */
  public static <T> T ofDraft(List<String> printed, Supplier<T> creation) {
    return worded(note -> withoutRepeats(note, printed), creation);
  }

  /** Runs a write, and adds the store's warnings to {@code printed} as they are printed. */
  public static <T> T recording(List<String> printed, Supplier<T> write) {
    return worded(
        note -> {
          printed.add(note);
          return Optional.of(note);
        },
        write);
  }

  private static <T> T worded(Function<String, Optional<String>> wording, Supplier<T> call) {
    Logger notes = logger();
    Filter usual = notes.getFilter();
    notes.setFilter(printer(wording));
    try {
      return call.get();
    } finally {
      notes.setFilter(usual);
    }
  }

  private static Optional<String> withoutRepeats(String note, List<String> printed) {
    if (!note.startsWith(ACCEPTED)) {
      return Optional.of(note);
    }
    return Stream.of(note.substring(ACCEPTED.length()).split(ALSO, -1))
        .filter(part -> printed.stream().noneMatch(message -> repeats(part, message)))
        .reduce((first, second) -> first + ALSO + second)
        .map(rest -> "the draft was accepted, but " + rest);
  }

  /**
   * Returns whether one clause of a combined warning repeats a message. The store may have
   * truncated the clause with "...".
   */
  private static boolean repeats(String part, String message) {
    return part.endsWith(CUT)
        ? message.startsWith(part.substring(0, part.length() - CUT.length()))
        : message.equals(part);
  }

  private static Logger logger() {
    return Logger.getLogger("io.holdfast.driver.notes");
  }

  private static Filter printer(Function<String, Optional<String>> wording) {
    return note -> {
      wording.apply(note.getMessage()).ifPresent(text -> Notes.print(null, "warning: " + text));
      return false;
    };
  }
}
