package io.holdfast.server.rollout;

/** Who has rejected a draft, why and when. The user is empty if nobody has. */
public record Rejection(String user, String message, long millis) {
  public static final Rejection NONE = new Rejection("", "", 0);
}
