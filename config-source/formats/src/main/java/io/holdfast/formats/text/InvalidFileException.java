package io.holdfast.formats.text;

/**
 * A file that is invalid or ambiguous. The message starts with the position and never quotes a
 * value, which may be a secret; for the same reason a parser's exception is not kept as the cause.
 */
public final class InvalidFileException extends UnusableFileException {
  private final Position position;

  public InvalidFileException(Position position, String problem, Remedy... remedies) {
    super(position + ": " + problem, remedies);
    this.position = position;
  }

  public Position position() {
    return position;
  }
}
