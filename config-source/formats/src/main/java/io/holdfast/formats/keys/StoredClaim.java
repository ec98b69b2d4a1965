package io.holdfast.formats.keys;

import java.util.Comparator;

/**
 * A value that a key gives a property. If several keys set one property, the highest-ranking claim
 * wins.
 *
 * @param name the property, without the prefix of an active profile
 */
public record StoredClaim(Rank rank, String name, StoredProperty property) {
  /**
   * The number that {@link Rank#profile} or {@link Rank#fileProfile} has for a value that is not
   * tied to a profile. Smaller numbers win, so such a value loses to one for an active profile.
   */
  public static final int NO_PROFILE = Integer.MAX_VALUE;

  /**
   * The precedence of a property value, given by where it is stored. In each component, a smaller
   * number wins.
   *
   * @param inDocument whether it is an entry of a stored file, and not a key's own value
   * @param fileProfile the rank of the profile in the file's name, as in {@code
   *     application-prod.yaml}
   * @param profile the rank of the profile in the property's name, as in {@code %prod.greeting}
   * @param sectionsAfter how many YAML documents follow the value's own in the same file
   */
  public record Rank(
      int layer, boolean inDocument, int fileProfile, int profile, int sectionsAfter) {
    static Rank ofKey(int layer) {
      return new Rank(layer, false, NO_PROFILE, NO_PROFILE, 0);
    }

    Rank withProfile(int other) {
      return new Rank(layer, inDocument, fileProfile, Math.min(profile, other), sectionsAfter);
    }
  }

  private static final Comparator<StoredClaim> BY_RANK =
      Comparator.comparing(
          StoredClaim::rank,
          Comparator.comparingInt(Rank::layer)
              .thenComparing(Rank::inDocument)
              .thenComparingInt(Rank::fileProfile)
              .thenComparingInt(Rank::profile));

  /**
   * Orders claims by precedence. Among equal ranks the later change wins; within a transaction, the
   * key's name decides.
   */
  public static final Comparator<StoredClaim> STRONGEST_FIRST =
      BY_RANK
          .thenComparingLong(claim -> -claim.property.modRevision())
          .thenComparing(claim -> claim.property.key())
          .thenComparingInt(claim -> claim.rank.sectionsAfter());

  /**
   * Returns whether both values have the same precedence by layer and profile, so that the more
   * recently modified key wins.
   */
  public boolean hasRankOf(StoredClaim other) {
    return BY_RANK.compare(this, other) == 0;
  }

  /**
   * Returns whether both values come from the same stored key or the same entry of a stored file,
   * even if they were read under different active profiles. Returns false for null.
   */
  public boolean hasSourceOf(StoredClaim other) {
    return other != null
        && property.equals(other.property)
        && rank.profile == other.rank.profile
        && rank.sectionsAfter == other.rank.sectionsAfter;
  }

  /**
   * Returns whether this value comes from a higher-priority source than the other. Each stored file
   * is one source, and all other keys of a layer together are one source.
   */
  boolean outranks(StoredClaim other) {
    return (rank.inDocument() ? STRONGEST_FIRST : BY_RANK).compare(this, other) < 0;
  }
}
