package io.holdfast.server.input;

import io.holdfast.driver.internal.settings.SrvLookup;
import io.holdfast.driver.internal.settings.SrvRecord;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A service in DNS, under the names that etcd uses: {@code _etcd-ROLE[-ssl][-SUFFIX]._tcp.DOMAIN}.
 *
 * @param role {@code server} for peer URLs, {@code client} for client URLs
 * @param suffix distinguishes the clusters of one domain; may be empty
 */
public record SrvService(String role, String domain, String suffix) {
  private static final String LABEL = "[\\w-]{1,63}";

  /**
   * Validates the domain and the suffix.
   *
   * @throws IllegalArgumentException naming the flag whose value is not valid in DNS
   */
  public SrvService {
    if (!domain.matches(LABEL + "(\\." + LABEL + ")*\\.?")) {
      throw new IllegalArgumentException(
          "--discovery-srv: expected a domain such as example.com, without a scheme or port");
    }
    if (!suffix.isEmpty() && !suffix.matches(LABEL)) {
      throw new IllegalArgumentException(
          "--discovery-srv-name: expected letters, digits and hyphens, without dots");
    }
  }

  /** Returns the DNS name of the SRV records, for connections with or without TLS. */
  public String name(boolean tls) {
    return "_etcd-"
        + role
        + (tls ? "-ssl" : "")
        + (suffix.isEmpty() ? "" : "-" + suffix)
        + "._tcp."
        + domain;
  }

  /**
   * Looks up the SRV records, and returns at least one URL. Host names are in lower case, so that
   * every machine gets the same URLs. Priorities and weights are ignored.
   *
   * @param onlyInDomain whether a target outside the domain is an error
   * @throws SrvLookup.NotFound when DNS has no such records
   * @throws IOException when the lookup fails or a record is unusable
   */
  public List<MemberUrl> find(boolean tls, boolean onlyInDomain) throws IOException {
    return SrvLookup.configured()
        .find(name(tls), onlyInDomain ? Optional.of(domain) : Optional.empty())
        .stream()
        .map(SrvRecord::address)
        .map(
            target ->
                new MemberUrl(
                    tls ? "https" : "http", target.host().toLowerCase(Locale.ROOT), target.port()))
        .distinct()
        .toList();
  }
}
