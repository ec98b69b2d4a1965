package io.holdfast.server.error;

/** This member was removed from its cluster, which is final: its id is never used again. */
public final class MemberRemovedException extends StartupException {
  private static final long serialVersionUID = 1L;

  /**
   * @param memberId unsigned
   * @param dataDirectory may hold the last copy of the data
   */
  public MemberRemovedException(long memberId, String dataDirectory) {
    super(
        "member "
            + Long.toHexString(memberId)
            + " was permanently removed from the cluster: to rejoin, move "
            + dataDirectory
            + " away and add it as a new member. If it has the last copy of the data, start it"
            + " with --force-new-cluster instead");
  }
}
