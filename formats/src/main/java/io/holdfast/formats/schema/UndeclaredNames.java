package io.holdfast.formats.schema;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Words the note on stored properties whose values no schema checks. */
public final class UndeclaredNames {
  private static final int NAMES_MAX = 20;

  private UndeclaredNames() {}

  /**
   * Returns a line like those of {@link ApplicationSchema#unchecked}, unless there are no names.
   */
  public static Optional<String> note(List<String> names) {
    if (names.isEmpty()) {
      return Optional.empty();
    }
    String more = names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more" : "";
    return Optional.of(
        names.stream()
            .limit(NAMES_MAX)
            .collect(
                Collectors.joining(", ", "the value of ", more + ": no schema declares a type")));
  }
}
