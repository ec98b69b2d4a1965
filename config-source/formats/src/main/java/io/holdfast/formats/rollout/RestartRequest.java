package io.holdfast.formats.rollout;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A message from the leader to an application instance during a rolling restart, stored as a key.
 * The leader first sends a readiness check, which the instance answers with a random token. It then
 * asks the instance to exit, by sending a request that contains this token. Client libraries of
 * earlier releases ignore the key, because it is not an {@link Assignment}.
 *
 * <pre>
 * holdfast/rollouts/chosen/APPLICATION/INSTANCE/RUN.restart = CHECK NAME [CONSENT]
 * </pre>
 *
 * @param run the ID of one attempt to roll out a draft
 * @param check the number of the readiness check
 * @param name the rollout's name, for messages
 * @param consent the token from the instance's {@link RestartConsent.Answer}; empty for a readiness
 *     check
 */
public record RestartRequest(
    String application, String instance, String run, int check, String name, String consent) {
  private static final String ID = "(" + Assignment.ID + ")";
  private static final Pattern KEY =
      Pattern.compile(Assignment.PREFIX + "(.+)/" + ID + "/" + ID + "\\.restart", Pattern.DOTALL);
  private static final Pattern VALUE = Pattern.compile("(\\d{1,9}) (\\S+)(?: " + ID + ")?");

  /** Parses a restart request; empty if the key or value is not one. */
  public static Optional<RestartRequest> parse(String key, String value) {
    Matcher place = KEY.matcher(key);
    Matcher content = VALUE.matcher(value);
    return place.matches() && content.matches()
        ? Optional.of(
            new RestartRequest(
                place.group(1),
                place.group(2),
                place.group(3),
                Integer.parseInt(content.group(1)),
                content.group(2),
                Objects.toString(content.group(3), "")))
        : Optional.empty();
  }

  public boolean isExit() {
    return !consent.isEmpty();
  }

  public String key() {
    return Assignment.prefixOf(application, instance) + run + ".restart";
  }

  public String value() {
    return check + " " + name + (isExit() ? " " + consent : "");
  }
}
