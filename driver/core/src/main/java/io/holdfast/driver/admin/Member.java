package io.holdfast.driver.admin;

import java.util.List;

/**
 * A member of a cluster.
 *
 * @param id the member ID
 * @param name its name; empty until its first start
 * @param peerUrls its URLs for other members
 * @param clientUrls its URLs for clients; empty until its first start
 * @param learner whether it is a non-voting member
 */
public record Member(
    long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
  /** Takes unmodifiable copies of the lists. */
  public Member {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }
}
