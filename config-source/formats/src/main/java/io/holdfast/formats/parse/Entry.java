package io.holdfast.formats.parse;

import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.WorkMeter;

/**
 * One property of a file.
 *
 * @param position where the file has it
 */
public record Entry(String name, Octets value, Position position) {
  private static final long OVERHEAD_BYTES = 200;

  public Entry {
    WorkMeter.hold(OVERHEAD_BYTES + name.length() + value.length());
  }

  /** What it takes on the heap, about. */
  public long heapBytes() {
    return OVERHEAD_BYTES + name.length() + value.length();
  }

  public Entry withValueOf(Entry other) {
    return new Entry(name, other.value, position);
  }

  public Entry named(String other) {
    return new Entry(other, value, position);
  }
}
