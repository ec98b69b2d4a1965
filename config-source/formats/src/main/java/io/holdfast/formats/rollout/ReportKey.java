package io.holdfast.formats.rollout;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The keys under which application instances report their status. The second form includes the
 * instance's profiles, so that a permission on a key prefix can limit an instance to one
 * environment:
 *
 * <pre>
 * holdfast/instances/APPLICATION/LEASE
 * holdfast/instances/APPLICATION/&#64;eu,prod&#64;LEASE
 * </pre>
 */
public final class ReportKey {
  public static final String PREFIX = "holdfast/instances/";

  /** The maximum number of configuration layers that are read from an instance's status report. */
  public static final int LAYERS_MAX = 256;

  private static final Pattern PROFILES = Pattern.compile(PREFIX + "[^/]+/@([^/@]*)@");
  private static final Pattern PROFILE_LAYER = Pattern.compile(",([^/,]+)/\\z");

  private ReportKey() {}

  /** Returns the prefix of the report keys of all instances of an application. */
  public static String prefixOf(String application) {
    return PREFIX + application + "/";
  }

  /** Returns the prefix of the report keys of the instances with exactly these profiles. */
  public static String prefixOf(String application, Collection<String> profiles) {
    return profiles.stream()
        .map(ReportKey::escaped)
        .distinct()
        .sorted()
        .collect(Collectors.joining(",", prefixOf(application) + "@", "@"));
  }

  /**
   * Returns whether an instance's status report that is stored under this key may list this layer.
   * If the key names the instance's profiles, as {@code holdfast/instances/shop/@eu,prod@LEASE}
   * does, a profile's layer must be for one of them: {@code config/shop,prod/} is allowed, and
   * {@code config/shop,dev/} is not. All other keys and layers are allowed.
   */
  public static boolean allows(String key, String layer) {
    Matcher profiles = PROFILES.matcher(key);
    Matcher profile = PROFILE_LAYER.matcher(layer);
    return !profiles.lookingAt()
        || !profile.find()
        || List.of(profiles.group(1).split(",", -1)).contains(escaped(profile.group(1)));
  }

  private static String escaped(String profile) {
    return URLEncoder.encode(profile, StandardCharsets.UTF_8);
  }
}
