package io.holdfast.server.configuration.change;

/**
 * What a draft proposes. It is part of a stored record.
 *
 * @param original the rollout that it undoes, or the temporary change that it keeps
 */
public record Purpose(Kind kind, Link original) {
  public static final Purpose KEYS = new Purpose(Kind.KEYS, Link.NONE);
  public static final Purpose SHARED_LAYERS = new Purpose(Kind.SHARED_LAYERS, Link.NONE);
  public static final Purpose RESTART = new Purpose(Kind.RESTART, Link.NONE);

  /** The kinds of proposals. All have the same life cycle. */
  public enum Kind {
    KEYS,
    /** Its only change is the key from which instances read their list of shared layers. */
    SHARED_LAYERS,
    /** It makes a temporary change permanent. It has that one's changes, and writes none. */
    KEEP,
    /** The leader's revert of a temporary change at its deadline. */
    RESTORE,
    /** It has no changes, and only restarts instances. */
    RESTART
  }

  /** Whether a user has asked for it to undo another rollout. */
  public boolean reverts() {
    return original.exists() && (kind == Kind.KEYS || kind == Kind.SHARED_LAYERS);
  }

  public boolean changesValues() {
    return kind != Kind.KEEP && kind != Kind.RESTART;
  }
}
