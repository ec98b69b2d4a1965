package io.holdfast.server.app.diagnosis;

/**
 * What somebody has to know of one thing that was looked at.
 *
 * @param subject what was looked at, a word or two
 * @param text what was found, and what mends it
 */
public record Finding(Weight weight, String subject, String text) {
  /** How much it matters. */
  public enum Weight {
    FINE("ok"),
    /** A member runs with it, but not for ever, or not as somebody may think. */
    NOTE("note"),
    /** A member does not start with it, or does not serve. */
    WRONG("WRONG");

    private final String word;

    Weight(String word) {
      this.word = word;
    }
  }

  @Override
  public String toString() {
    return String.format("%-6s%s: %s", weight.word, subject, text);
  }
}
