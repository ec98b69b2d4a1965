package io.holdfast.server.apply;

import java.util.Arrays;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The set of features that a release supports. Each level includes those before it. The numbers are
 * stored in the Raft log and never change.
 */
public enum FeatureLevel {
  /** The etcd API, which every release supports. */
  BASE(0, "", "etcd's API"),
  /** A permission on a key also covers the separate key that stores its content type. */
  CONTENT_TYPES(1, "+companions", "permissions on content types"),
  /** Tenants, included roles, privileges and the guest role. */
  ROLES(2, "+roles+companions", "tenants, included roles and privileges"),
  /**
   * Encrypted values, roles from OIDC tokens, read-only members and the replacement of dead voters.
   */
  ENCRYPTION(3, "+seal+roles+companions", "encryption at rest and OIDC roles"),
  /** Schemas, rollouts and approval rules, and the privileges to override them. */
  SCHEMAS(4, "+4+seal+roles+companions", "schemas and rollouts"),
  /** The undo log of applications, and the time and message of a write in its log entry. */
  HISTORY(5, "+5+seal+roles+companions", "the history of applications"),
  /**
   * Two options of rollouts. With {@code --restart}, only instances that start during a stage get
   * the change. With {@code --require-tried}, a rollout fails if no instance has read a changed
   * property.
   */
  ROLLOUT_OPTIONS(6, "+6+seal+roles+companions", "rollouts with --restart or --require-tried"),
  /**
   * Encrypted applications, purges that also remove values from drafts, and an undo log that evicts
   * from the largest tenant or application first.
   */
  SECRETS(7, "+7+seal+roles+companions", "encrypted applications and complete purges"),
  /** Log entries that are applied although the NOSPACE alarm is active. */
  RESERVE(8, "+8+seal+roles+companions", "rollbacks in a full store"),
  /** Rollouts in which the leader asks application instances to exit, so that they restart. */
  RESTARTS(9, "+9+seal+roles+companions", "automatic restarts"),
  /** Log entries with a {@link Precondition}. */
  PRECONDITIONS(10, "+10+seal+roles+companions", "approvals that hold against concurrent writes"),
  /**
   * Shared layers that applications list by name, which schema checks, plans and rollouts take into
   * account.
   */
  SHARED_LAYERS(11, "+11+seal+roles+companions", "named shared layers");

  /** The level of this release. */
  public static final FeatureLevel LATEST = SHARED_LAYERS;

  /** Matches the version suffix from level 4 on, which contains the level's number. */
  private static final Pattern NUMBERED = Pattern.compile("\\+([4-9]|[1-9]\\d)\\+seal\\+");

  private static final int VERSION_CHARS_MAX = 32;

  private final int number;

  /**
   * The text that a member of this level appends to the version that it reports to its peers, such
   * as {@code +roles+companions}. It ends with the suffixes of earlier levels, because earlier
   * releases recognize only those. The version with its suffix must fit in 32 characters.
   */
  private final String suffix;

  private final String features;

  FeatureLevel(int number, String suffix, String features) {
    this.number = number;
    this.suffix = suffix;
    this.features = features;
  }

  /**
   * Returns the level with this number, or throws an IllegalArgumentException for that of a later
   * release.
   */
  public static FeatureLevel of(int number) {
    return Arrays.stream(values())
        .filter(level -> level.number == number)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "the data is at feature level "
                        + number
                        + ", and this release supports only "
                        + LATEST.number
                        + ": use the release that wrote it, or a later one"));
  }

  /** Returns the level of a member that reports this version to its peers. */
  public static FeatureLevel ofVersion(String version) {
    Matcher numbered = NUMBERED.matcher(version);
    if (numbered.find()) {
      return of(Math.min(Integer.parseInt(numbered.group(1)), LATEST.number));
    }
    return Arrays.stream(values())
        .filter(level -> version.endsWith(level.suffix))
        .max(Comparator.naturalOrder())
        .orElse(BASE);
  }

  /** Returns the version that a member of this level reports to its peers. */
  public String mark(String apiVersion) {
    // If the version is too long, set its patch number to 0, because peers do not use it.
    boolean fits = apiVersion.length() + suffix.length() <= VERSION_CHARS_MAX;
    return (fits ? apiVersion : apiVersion.replaceFirst("\\d+$", "0")) + suffix;
  }

  public int number() {
    return number;
  }

  /** Returns the features that this level adds, for messages. */
  public String features() {
    return features;
  }

  public boolean includes(FeatureLevel other) {
    return number >= other.number;
  }
}
