package io.holdfast.formats.text;

/** A position in a file. Lines and columns start at 1. */
public record Position(int line, int column) {
  public static final Position START = new Position(1, 1);

  /** Returns the position of the character that follows this text. */
  public static Position after(String text) {
    int lineStart = Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r')) + 1;
    return new Position((int) (text + ".").lines().count(), text.length() - lineStart + 1);
  }

  @Override
  public String toString() {
    return "line " + line + ", column " + column;
  }
}
