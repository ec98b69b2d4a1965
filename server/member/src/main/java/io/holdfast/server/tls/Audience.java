package io.holdfast.server.tls;

import java.util.List;

/**
 * The clients or peers that connect to a port and verify its certificate.
 *
 * @param peers whether they are other members, which are assumed to have this member's settings
 * @param hosts the host names and addresses that the member advertises to them
 */
public record Audience(boolean peers, List<String> hosts) {
  /**
   * Clients for which no host name is known, so that the certificate's host names are not checked.
   */
  static final Audience ANY_CLIENT = new Audience(false, List.of());

  public Audience {
    hosts = List.copyOf(hosts);
  }
}
