package io.holdfast.formats.text;

import java.util.List;

/** A file that cannot be imported with the given options. {@link Message#of} has its remedies. */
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
