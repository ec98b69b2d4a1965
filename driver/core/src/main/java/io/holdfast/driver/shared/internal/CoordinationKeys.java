package io.holdfast.driver.shared.internal;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/**
 * Builds the key prefixes of an application's locks, elections and service registrations. For the
 * root {@code config/}, the application shop and the profile prod, locks and elections are under
 * the first prefix below. A service registration has a key like the second.
 *
 * <pre>
 * holdfast/coordination/config/shop,prod/
 * holdfast/services/config/&#64;prod/shop/ID
 * </pre>
 *
 * @param root the key prefix under which applications store their configuration
 */
public record CoordinationKeys(String root, String application) {
  /** The profile name that is used in the keys if the application has no active profile. */
  public static final String DEFAULT_PROFILE = "default";

  /**
   * The key segment for an application's locks, as in {@code
   * holdfast/coordination/config/shop,prod/locks/}.
   */
  public static final String LOCKS = "locks/";

  /**
   * The key segment under which an application's elections are stored. Directly under it, each
   * candidate also has a key {@code elections/<lease ID>}, whose value names the application
   * instance that the candidate runs in.
   */
  public static final String ELECTIONS = "elections/";

  /**
   * A field in the value of an exclusive lock's key. The key alone is ambiguous: {@code
   * a/read/LEASE} may belong to an exclusive lock named {@code a/read}, or to a reader of the
   * read-write lock {@code a}.
   */
  public static final String EXCLUSIVE = "kind=exclusive";

  private static final String OWN = "holdfast/coordination/";
  private static final String SERVICES = "holdfast/services/";

  public CoordinationKeys {
    root = root.isEmpty() || root.endsWith("/") ? root : root + "/";
  }

  static boolean contains(String key) {
    return key.startsWith(OWN) || key.startsWith(SERVICES);
  }

  /**
   * Returns the key prefix that an election shares with the other elections of its application and
   * profile. For example, the election {@code holdfast/coordination/config/shop,prod/elections/job}
   * gives the same name without {@code job}. Returns an empty string for a name of any other form.
   */
  public static String electionsOf(String election) {
    int end = election.indexOf('/', election.indexOf(',')) + 1;
    return election.startsWith(OWN) && election.startsWith(ELECTIONS, end)
        ? election.substring(0, end) + ELECTIONS
        : "";
  }

  /** Returns the prefix of the application's own coordination keys, in all profiles. */
  public String own() {
    return OWN + root + application + ",";
  }

  public String own(String profile) {
    return own() + profile + "/";
  }

  /** Returns the prefix of the service registrations of all applications and profiles. */
  public String services() {
    return SERVICES + root + "@";
  }

  /** Returns the key prefix of all service registrations in a profile, without the final slash. */
  public String services(String profile) {
    return services() + profile;
  }

  /** Returns the prefix of the application's service registrations in a profile. */
  public String instances(String profile) {
    return services(profile) + "/" + escape(application) + "/";
  }

  /**
   * Returns whether a key is under the prefix at which this application's instances register for
   * service discovery, in any profile.
   */
  public boolean isInstance(String key) {
    int end = key.indexOf('/', services().length());
    return end >= 0 && key.startsWith(instances(key.substring(services().length(), end)));
  }

  /** Encodes the name of a service or an instance as one segment of a key. */
  public static String escape(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8)
        .replace("+", "%20")
        .replace("*", "%2A")
        .replace("%7E", "~");
  }
}
