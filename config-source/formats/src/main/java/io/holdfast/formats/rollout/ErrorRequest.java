package io.holdfast.formats.rollout;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A key by which the leader asks an instance to add its {@link ErrorCounts} to its report, once for
 * each write of the key. The instance need not be selected.
 *
 * <pre>
 * holdfast/rollouts/chosen/APPLICATION/INSTANCE/RUN.errors = CHECK
 * </pre>
 *
 * @param run the ID of one attempt to roll out a draft
 * @param check the number of the request, which the answer repeats
 */
public record ErrorRequest(String application, String instance, String run, int check) {
  private static final String ID = "(" + Assignment.ID + ")";
  private static final Pattern KEY =
      Pattern.compile(Assignment.PREFIX + "(.+)/" + ID + "/" + ID + "\\.errors", Pattern.DOTALL);
  private static final Pattern VALUE = Pattern.compile("(\\d{1,9})(?: .*)?");

  /** The counts of an instance at the time of a request. */
  public record Answer(int check, ErrorCounts before, ErrorCounts recent) {}

  /** Parses a request; empty if the key or value is not one. */
  public static Optional<ErrorRequest> parse(String key, String value) {
    Matcher place = KEY.matcher(key);
    Matcher content = VALUE.matcher(value);
    return place.matches() && content.matches()
        ? Optional.of(
            new ErrorRequest(
                place.group(1), place.group(2), place.group(3), Integer.parseInt(content.group(1))))
        : Optional.empty();
  }

  public String key() {
    return Assignment.prefixOf(application, instance) + run + ".errors";
  }

  public String value() {
    return Integer.toString(check);
  }
}
