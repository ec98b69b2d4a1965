package io.holdfast.driver.shared.internal;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/**
 * The keys of an application's locks, elections and service registrations. For the root {@code
 * config/}, the application shop and the profile prod, they are under:
 *
 * <pre>
 * holdfast/coordination/config/shop,prod/
 * holdfast/services/config/&#64;prod/shop/ID
 * </pre>
 *
 * @param root the key prefix of the application's layers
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
   * The key segment for an application's elections. Besides the elections, it has a key {@code
   * elections/LEASE} for each candidate, which holds the name of the candidate's application
   * instance.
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
   * Returns the start of an election's name, up to and including {@code elections/}; an empty
   * string if the election is not under {@code holdfast/coordination/}.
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

  /** Whether the key belongs to the application's registrations in any profile. */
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
