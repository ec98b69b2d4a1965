package io.holdfast.driver.admin;

import java.util.List;

/**
 * Manages cluster membership.
 *
 * <p>A change that would endanger the quorum fails with state {@code 55000} and has no effect.
 * Change one member at a time.
 */
public interface Members {
  /** Returns the members, sorted by ID. */
  List<Member> list();

  /**
   * Adds a voting member; start it afterwards. A repeated call fails with state {@code 55000},
   * because the URL is in use.
   *
   * @param peerUrls its URLs for other members, such as {@code http://10.0.0.4:2380}
   * @return the new member; its name and client URLs are empty until it has started
   */
  Member add(List<String> peerUrls);

  /**
   * Adds a learner, which does not vote until it is promoted. A repeated call fails with state
   * {@code 55000}, because the URL is in use.
   *
   * @param peerUrls its URLs for other members
   * @return the new member; its name and client URLs are empty until it has started
   */
  Member addLearner(List<String> peerUrls);

  /**
   * Promotes a learner to a voting member. Fails with state {@code 55000} if it has not caught up,
   * or if it is no longer a learner, as in a repeated call.
   */
  void promote(long id);

  /** Updates a member's peer URLs. Idempotent. */
  void update(long id, List<String> peerUrls);

  /**
   * Removes a member permanently. A repeated call fails with state {@code 55000}, because the
   * member does not exist.
   */
  void remove(long id);

  /**
   * Transfers leadership to a voting member. Only the current leader can do this, so it must be one
   * of the connection's endpoints. Idempotent.
   */
  void moveLeader(long id);
}
