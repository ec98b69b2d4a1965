package io.holdfast.server.apply;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The set of features that a release supports. Each level includes those before it. A level's
 * number is its position in this list; it is stored in the Raft log and never changes.
 *
 * <p>Every running cluster is at {@link #FLOOR} or above. The lower levels exist only in stored
 * data, which the {@link Applier} must replay as the release that wrote it did.
 *
 * <p>To add a level, append a constant and make it {@link #LATEST}. The cluster records it once all
 * members report it. Until {@link MemberDirectory#featureLevel} includes it, write nothing that an
 * earlier release cannot read, or would apply differently.
 */
public enum FeatureLevel {
  BASE,
  CONTENT_TYPES,
  ROLES,
  ENCRYPTION,
  SCHEMAS,
  /** The undo log of applications begins. */
  HISTORY,
  ROLLOUT_OPTIONS,
  /** Records are encrypted, and the undo log evicts from the largest owner first. */
  SECRETS,
  RESERVE,
  /** The undo log outlasts a change of tenant. */
  RESTARTS,
  PRECONDITIONS,
  SHARED_LAYERS,
  /** Rollouts have events, and a list of shared layers is a draft whose key instances read. */
  EVENTS,
  /** A token can be revoked, and one command saves a whole role or all roles of a user. */
  ACCESS_UPDATES;

  /** The lowest level at which a cluster runs, and the lowest that a peer may have. */
  public static final FeatureLevel FLOOR = SHARED_LAYERS;

  /** The level of this release. */
  public static final FeatureLevel LATEST = ACCESS_UPDATES;

  /** Follows the level's number in a member's version. Peers find the number by it. */
  private static final String TRAILER = "+seal+roles+companions";

  private static final Pattern NUMBERED = Pattern.compile("\\+(\\d{1,2})" + Pattern.quote(TRAILER));
  private static final int VERSION_CHARS_MAX = 32;

  /**
   * Returns the level with this number, or throws an IllegalArgumentException for that of a later
   * release.
   */
  public static FeatureLevel of(int number) {
    if (number < 0 || number > LATEST.number()) {
      throw new IllegalArgumentException(
          "the data is at feature level "
              + number
              + ", and this release supports only "
              + LATEST.number()
              + ": use the release that wrote it, or a later one");
    }
    return values()[number];
  }

  /** Returns the level of a member that reports this version to its peers. */
  public static FeatureLevel ofVersion(String version) {
    Matcher numbered = NUMBERED.matcher(version);
    return numbered.find()
        ? of(Math.min(Integer.parseInt(numbered.group(1)), LATEST.number()))
        : BASE;
  }

  /** Returns the version that a member of this level reports to its peers. */
  public String mark(String apiVersion) {
    String suffix = "+" + number() + TRAILER;
    // If the version is too long, set its patch number to 0, because peers do not use it.
    boolean fits = apiVersion.length() + suffix.length() <= VERSION_CHARS_MAX;
    return (fits ? apiVersion : apiVersion.replaceFirst("\\d+$", "0")) + suffix;
  }

  @SuppressWarnings("EnumOrdinal") // Constants are only appended, and a test pins the numbers.
  public int number() {
    return ordinal();
  }

  public boolean includes(FeatureLevel other) {
    return compareTo(other) >= 0;
  }

  /** Returns the higher of this level and {@link #FLOOR}. */
  public FeatureLevel orFloor() {
    return includes(FLOOR) ? this : FLOOR;
  }
}
