package io.holdfast.server.app.diagnosis;

/**
 * The result of one diagnostic check.
 *
 * @param subject what was checked, in a word or two
 * @param text what was found, and how to fix it
 */
public record Finding(Weight weight, String subject, String text) {
  /** The severity of a finding. */
  public enum Weight {
    FINE("ok"),
    /** The member can run, but may fail later or behave unexpectedly. */
    NOTE("note"),
    /** The problem prevents the member from starting or serving. */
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
