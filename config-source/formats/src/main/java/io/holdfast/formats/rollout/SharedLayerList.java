package io.holdfast.formats.rollout;

import io.holdfast.formats.layers.ApplicationKeys;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The key from which an application's instances read its list of named shared layers. Its value is
 * the names, separated by commas. It is beside the assignments, which instances may read and no
 * client may write.
 */
public final class SharedLayerList {
  private static final Pattern KEY =
      Pattern.compile(Assignment.PREFIX + "([^/]+)/layers:((?:[\\w.*+-]|%\\p{XDigit}{2})*)");

  private SharedLayerList() {}

  /** Returns the key. The root is URL-encoded, so that the key is not taken for configuration. */
  public static String keyOf(ApplicationKeys application) {
    return Assignment.PREFIX
        + application.application()
        + "/layers:"
        + URLEncoder.encode(application.root(), StandardCharsets.UTF_8);
  }

  /** Returns the application whose list a key holds; empty for any other key. */
  public static Optional<ApplicationKeys> ownerOf(String key) {
    if (!key.startsWith(Assignment.PREFIX)) {
      return Optional.empty();
    }
    return Optional.of(KEY.matcher(key))
        .filter(Matcher::matches)
        .map(
            found ->
                new ApplicationKeys(
                    URLDecoder.decode(found.group(2), StandardCharsets.UTF_8), found.group(1)));
  }

  /** Returns the names in the key's value. Later ones take precedence. */
  public static List<String> parse(String value) {
    return value.isEmpty() ? List.of() : List.of(value.split(",", -1));
  }

  /** Returns the application with the list in the key's value; empty if that is invalid. */
  public static Optional<ApplicationKeys> applied(ApplicationKeys application, String value) {
    return Optional.of(application.using(parse(value)))
        .filter(listed -> listed.problemWithUses().isEmpty());
  }

  /** Returns the key's value for a list. */
  public static String format(List<String> names) {
    return String.join(",", names);
  }
}
