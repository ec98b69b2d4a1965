package io.holdfast.formats.parse;

import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.WorkMeter;

/**
 * One property of a file.
 *
 * @param position where the file has it
 * @param quoted whether a YAML file marks the value as a string, as in {@code "123456"}
 */
public record Entry(String name, Octets value, Position position, boolean quoted) {
  private static final long OVERHEAD_BYTES = 200;

  public Entry {
    WorkMeter.hold(OVERHEAD_BYTES + name.length() + value.length());
  }

  public Entry(String name, Octets value, Position position) {
    this(name, value, position, false);
  }

  /** What it takes on the heap, about. */
  public long heapBytes() {
    return OVERHEAD_BYTES + name.length() + value.length();
  }

  public Entry withValueOf(Entry other) {
    return new Entry(name, other.value, position, other.quoted);
  }

  public Entry named(String other) {
    return new Entry(other, value, position, quoted);
  }
}
