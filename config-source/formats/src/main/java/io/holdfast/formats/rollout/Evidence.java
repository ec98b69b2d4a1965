package io.holdfast.formats.rollout;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * What an application instance has done with one changed property, such as applying or rejecting
 * it.
 *
 * @param detail the code that reads the property, the config source that overrides it, or the group
 *     of properties that was rejected together with it; may be empty, and never contains a value
 */
public record Evidence(String property, State state, String detail) {
  /** The sentence that ends each message about a property that requires a restart. */
  public static final String RESTART_SETTINGS =
      "The application can override this finding with holdfast.config.live-properties and"
          + " holdfast.config.restart-properties";

  /**
   * The {@code detail} text for a stored value that the application has not read, and that equals
   * the value in its local configuration.
   */
  public static final String REPEATED = "the application's own configuration has the same value";

  /**
   * Returns this evidence in the form that is reported when no rollout is involved. Only one case
   * differs: the application has not read the stored value, but its local configuration has the
   * same value. That counts as {@code APPLIED} in a rollout, and as {@code UNCHANGED} elsewhere.
   */
  public Evidence outsideRollouts() {
    return state == State.APPLIED && detail.equals(REPEATED)
        ? new Evidence(property, State.UNCHANGED, "")
        : this;
  }

  /**
   * The state of a changed property. Only {@link #APPLIED} shows that the application uses the
   * value.
   */
  public enum State {
    /** The application has read and converted the new value, while running or at its start. */
    APPLIED,
    /** The property is read only at startup, and the instance has started without the new value. */
    STARTUP,
    /** The property was fixed when the application was built. */
    BUILD_TIME,
    /** A higher-priority layer or config source overrides the property. */
    OVERRIDDEN,
    /**
     * The application has rejected the value, alone or with other properties that must change
     * together.
     */
    REJECTED,
    /**
     * Nothing has read the new value so far, or it is not known whether some code keeps the old
     * one.
     */
    UNREAD,
    /**
     * The application has not read the stored value, which equals the one in its local
     * configuration. A rollout reports this case as {@link #APPLIED}.
     */
    UNCHANGED;

    /** The name in reports and in JSON, such as {@code build-time}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the state with this label; empty for one that a later release has added. */
    public static Optional<State> of(String label) {
      return Arrays.stream(values()).filter(state -> state.label().equals(label)).findFirst();
    }
  }
}
