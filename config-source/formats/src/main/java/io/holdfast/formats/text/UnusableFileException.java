package io.holdfast.formats.text;

import java.util.List;

/**
 * Thrown if a file cannot be imported with the given options. {@link Message#of} converts it to a
 * message that suggests other options.
 */
public class UnusableFileException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private final transient List<Remedy> remedies;

  public UnusableFileException(String problem, Remedy... remedies) {
    super(problem);
    this.remedies = List.of(remedies);
  }

  public List<Remedy> remedies() {
    return remedies;
  }
}
