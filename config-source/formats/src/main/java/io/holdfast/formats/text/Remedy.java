package io.holdfast.formats.text;

import java.util.Locale;
import java.util.Optional;

/**
 * An import option that an error or warning suggests to the user. The command line shows it as a
 * flag and the web console as a control; a caller without that option omits it.
 *
 * @param value what to set it to; empty for a switch, or if the user has to choose
 * @param purpose completes "use the option", as in "to store the file whole"
 */
public record Remedy(Option option, String value, String purpose) {
  /**
   * The value of the profile option that means "no profile": an empty string, quoted for a shell.
   */
  public static final String NONE = "''";

  /** Names the options as the command-line flags of {@code holdfast import}. */
  public static final Wording FLAGS =
      remedy -> Optional.of((remedy.option.flag() + " " + remedy.value).strip());

  /** The options of an import. */
  public enum Option {
    AS_WRITTEN("asWritten"),
    CONFIG_MAP("configMap"),
    DIALECT("dialect"),
    DOCUMENT("document"),
    ENCODING("encoding"),
    FORMAT("format"),
    IN_STEPS("inSteps"),
    INLINE_PROFILES("inlineProfiles"),
    LAYER("layer"),
    LITERAL("literal"),
    NAMES("names"),
    PROFILE("profile"),
    REPLACE("replace"),
    REPLACE_PROFILES("replaceProfiles"),
    STRIP_PREFIX("stripPrefix");

    private final String parameter;

    Option(String parameter) {
      this.parameter = parameter;
    }

    /** Returns the option's name in the REST API. */
    public String parameter() {
      return parameter;
    }

    /**
     * Returns the option's command-line flag, such as {@code --document}. {@link #LITERAL} gives
     * {@code holdfast put --literal}, because {@code holdfast import} has no such flag.
     */
    public String flag() {
      return (this == LITERAL ? "holdfast put --" : "--")
          + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public Remedy to(String purpose) {
      return as("", purpose);
    }

    public Remedy as(String value, String purpose) {
      return new Remedy(this, value, "to " + purpose);
    }
  }

  /** Names import options in the terms of one user interface, such as the command line. */
  @FunctionalInterface
  public interface Wording {
    /**
     * Returns the option with its value as the caller names it; empty if the caller has no such
     * option.
     */
    Optional<String> of(Remedy remedy);
  }
}
