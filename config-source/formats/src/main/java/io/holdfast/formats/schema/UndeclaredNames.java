package io.holdfast.formats.schema;

import io.holdfast.formats.importing.LocalProperties;
import io.holdfast.formats.text.ShortList;
import java.util.List;
import java.util.Optional;

/** Formats the note about stored properties whose values no schema checks. */
public final class UndeclaredNames {
  private static final int NAMES_MAX = 20;

  private UndeclaredNames() {}

  /**
   * Returns a note that names the properties whose values are not checked, because no schema
   * declares their type; empty if there are none.
   */
  public static Optional<String> note(List<String> undeclared) {
    // Skip properties that applications read before they connect: their stored values are ignored.
    List<String> names =
        undeclared.stream().filter(name -> !LocalProperties.isReadEarly(name)).toList();
    if (names.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "the value of " + ShortList.of(names, NAMES_MAX) + ": no schema declares a type");
  }
}
