package io.holdfast.formats.parse;

import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.WorkMeter;

/** Bounds the work that one file causes: a few aliases can stand for billions of values. */
public final class Limits {
  private static final int VALUES_MAX = 100_000;
  private static final int GROWTH_MAX = 8;
  private static final int CHARACTERS_FREE = 8 << 20;

  private int valuesLeft = VALUES_MAX;
  private long charactersLeft;

  /** For a file of this many characters. */
  public Limits(int length) {
    charactersLeft = (long) GROWTH_MAX * length + CHARACTERS_FREE;
  }

  /** Accounts for one value, list or mapping, and the length of its name and text. */
  public void count(int characters, Position position) {
    WorkMeter.hold(characters);
    if (--valuesLeft < 0) {
      throw new InvalidFileException(
          position, "more than 100,000 values, with aliases expanded; split the file");
    }
    charactersLeft -= characters;
    if (charactersLeft < 0) {
      throw new InvalidFileException(
          position,
          "aliases and nested names expand the file to more than 8 times its size plus 8 MiB");
    }
  }

  static InvalidFileException tooDeep(Position position) {
    return new InvalidFileException(position, "nested deeper than " + Tree.DEPTH_MAX + " levels");
  }
}
