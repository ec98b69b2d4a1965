package io.holdfast.formats.rollout;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A key that tells an application instance to apply the changes of a draft during a rollout. It
 * exists as long as the instance is to use them:
 *
 * <pre>
 * holdfast/rollouts/chosen/APPLICATION/INSTANCE/RUN = DRAFT CHECK NAME SPREAD INSTANCE_NAME
 * </pre>
 *
 * @param instance the instance's random ID, as in its status report
 * @param run the ID of one attempt to roll the draft out
 * @param draft the ID of the draft whose changes the instance applies
 * @param check the number of the latest readiness check. When it changes, the instance runs its
 *     readiness checks and reports the result with this number
 * @param name the rollout's name, for messages
 * @param spreadMillis the time window over which the instances spread their reports of success, so
 *     that they do not all write to the store at once
 * @param instanceName the instance's name from its report, for use once the report is gone; may be
 *     empty
 */
public record Assignment(
    String application,
    String instance,
    String run,
    String draft,
    int check,
    String name,
    int spreadMillis,
    String instanceName) {
  /** The prefix of all keys of drafts and rollouts. */
  public static final String ROLLOUTS = "holdfast/rollouts/";

  public static final String PREFIX = ROLLOUTS + "chosen/";

  /**
   * The format of the IDs of application instances, drafts and runs (attempts to roll out a draft).
   */
  public static final Pattern ID = Pattern.compile("[0-9a-f]{1,32}");

  private static final Pattern KEY =
      Pattern.compile(PREFIX + "(.+)/(" + ID + ")/(" + ID + ")", Pattern.DOTALL);

  /**
   * Matches an assignment's value. Earlier releases write only the first three fields, and later
   * ones may append more, which are ignored.
   */
  private static final Pattern VALUE =
      Pattern.compile("(" + ID + ") (\\d{1,9}) (\\S+)(?: (\\d{1,6}) (\\S*))?(?: .*)?");

  private static final Pattern BLANK = Pattern.compile("\\s", Pattern.UNICODE_CHARACTER_CLASS);

  /** Returns the prefix of one instance's assignment keys. */
  public static String prefixOf(String application, String instance) {
    return PREFIX + application + "/" + instance + "/";
  }

  /** Returns whether a key is that of an assignment. Restart requests have the same prefix. */
  public static boolean isKey(String key) {
    return KEY.matcher(key).matches();
  }

  /** Parses an assignment; empty if the key or value is not one. */
  public static Optional<Assignment> parse(String key, String value) {
    Matcher place = KEY.matcher(key);
    Matcher content = VALUE.matcher(value);
    return place.matches() && content.matches()
        ? Optional.of(
            new Assignment(
                place.group(1),
                place.group(2),
                place.group(3),
                content.group(1),
                Integer.parseInt(content.group(2)),
                content.group(3),
                content.group(4) == null ? 0 : Integer.parseInt(content.group(4)),
                content.group(5) == null ? "" : content.group(5)))
        : Optional.empty();
  }

  public String key() {
    return prefixOf(application, instance) + run;
  }

  public String value() {
    return draft
        + " "
        + check
        + " "
        + name
        + " "
        + spreadMillis
        + " "
        + BLANK.matcher(instanceName).replaceAll("_");
  }
}
