package io.holdfast.server.configuration.check;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What happens to a write that violates the schemas of a key or prefix. */
public enum Mode {
  /** The write is refused. */
  ENFORCE,
  /** The write is applied, and the member logs a warning. */
  WARN,
  /** The write is not checked. */
  OFF;

  /** Returns the mode with this name, in any letter case. */
  public static Optional<Mode> of(String name) {
    return Arrays.stream(values())
        .filter(one -> one.name().equalsIgnoreCase(name.strip()))
        .findAny();
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
