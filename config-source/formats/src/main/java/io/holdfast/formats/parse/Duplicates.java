package io.holdfast.formats.parse;

import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Warnings;

/** What happens when a file has one name twice. */
final class Duplicates {
  private Duplicates() {}

  static void report(Position position, boolean refuse, Warnings warnings) {
    if (refuse) {
      throw new InvalidFileException(position, "duplicate name; remove one of the two");
    }
    warnings.add(position, "duplicate name; the last one wins");
  }
}
