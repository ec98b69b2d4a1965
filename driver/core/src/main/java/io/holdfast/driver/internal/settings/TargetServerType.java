package io.holdfast.driver.internal.settings;

/** Which members a connection would rather ask. */
public enum TargetServerType {
  ANY("any"),
  LEADER("leader"),
  FOLLOWER("follower"),
  PREFER_FOLLOWER("preferFollower");

  private final String text;

  TargetServerType(String text) {
    this.text = text;
  }

  static TargetServerType named(String text) {
    for (TargetServerType type : values()) {
      if (type.text.equals(text)) {
        return type;
      }
    }
    throw new IllegalArgumentException(text);
  }

  /** How many others are better: the lowest rank that works is asked. */
  public int rank(MemberRole role) {
    return switch (this) {
      case ANY -> 0;
      case LEADER ->
          switch (role) {
            case LEADER -> 0;
            case FOLLOWER, UNKNOWN -> 1;
            case LEARNER -> 2;
          };
      case FOLLOWER, PREFER_FOLLOWER ->
          switch (role) {
            // Of those that are not known, most follow.
            case FOLLOWER, UNKNOWN -> 0;
            case LEADER -> 1;
            case LEARNER -> 2;
          };
    };
  }
}
