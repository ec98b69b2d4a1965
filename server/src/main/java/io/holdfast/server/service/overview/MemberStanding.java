package io.holdfast.server.service.overview;

/** What a member answered when it was asked how it stands. */
public sealed interface MemberStanding {
  /** It did not answer in time. */
  record Silent() implements MemberStanding {}

  /** It answered, but is of a release that tells no figures. */
  record WithoutFigures() implements MemberStanding {}

  /**
   * Its figures.
   *
   * @param quotaBytes negative when there is none
   */
  record Figures(long appliedIndex, long sizeBytes, long quotaBytes) implements MemberStanding {}
}
