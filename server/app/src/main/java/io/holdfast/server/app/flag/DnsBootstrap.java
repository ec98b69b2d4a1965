package io.holdfast.server.app.flag;

import io.holdfast.driver.internal.settings.SrvLookup;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.input.SrvService;
import io.holdfast.server.member.config.Discovery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The initial cluster that {@code --discovery-srv} finds.
 *
 * @param advertised this member's peer URLs, as DNS spells them
 * @param members the peer URLs by member name; the other members' names are unknown, so their URLs
 *     serve as names
 */
public record DnsBootstrap(
    List<MemberUrl> advertised, Map<String, List<MemberUrl>> members, Discovery discovery) {

  /**
   * Looks up the initial members in DNS SRV records. Returns empty unless {@code --discovery-srv}
   * is set.
   *
   * @param trustsOwnCa whether peers are verified against a private CA. Otherwise a spoofed record
   *     could name any host with a public certificate, so TLS targets must be inside the domain
   * @throws UsageException when the flags do not fit together
   */
  public static Optional<DnsBootstrap> read(
      FlagValues values,
      String name,
      List<MemberUrl> advertised,
      boolean trustsOwnCa,
      List<String> warnings) {
    Optional<SrvService> service = service(values);
    if (service.isEmpty()) {
      return Optional.empty();
    }
    try {
      List<MemberUrl> targets = targets(service.get(), trustsOwnCa, warnings);
      MemberUrl own = own(targets, advertised);
      Map<String, List<MemberUrl>> members = new TreeMap<>();
      targets.forEach(url -> members.put(url.equals(own) ? name : url.toString(), List.of(url)));
      return Optional.of(new DnsBootstrap(List.of(own), members, new Discovery(Optional.empty())));
    } catch (IOException unusable) {
      String failure = "--discovery-srv: " + unusable.getMessage();
      warnings.add(failure + ". Only a member that already has data can start");
      return Optional.of(
          new DnsBootstrap(
              advertised, Map.of(name, advertised), new Discovery(Optional.of(failure))));
    }
  }

  private static Optional<SrvService> service(FlagValues values) {
    String domain = values.text(Flags.DISCOVERY_SRV);
    String suffix = values.text(Flags.DISCOVERY_SRV_NAME);
    if (domain.isEmpty()) {
      if (!suffix.isEmpty()) {
        throw values.unusable(Flags.DISCOVERY_SRV_NAME, "requires --discovery-srv");
      }
      return Optional.empty();
    }
    if (!values.text(Flags.INITIAL_CLUSTER).isEmpty()) {
      throw values.unusable(Flags.DISCOVERY_SRV, "use either this or --initial-cluster, not both");
    }
    try {
      return Optional.of(new SrvService("server", domain, suffix));
    } catch (IllegalArgumentException invalid) {
      throw new UsageException(invalid.getMessage());
    }
  }

  /** Looks up the SRV records with and without TLS. As in etcd, one successful lookup is enough. */
  private static List<MemberUrl> targets(
      SrvService service, boolean trustsOwnCa, List<String> warnings) throws IOException {
    List<MemberUrl> targets = new ArrayList<>();
    List<String> absent = new ArrayList<>();
    List<String> failed = new ArrayList<>();
    for (boolean tls : List.of(true, false)) {
      try {
        targets.addAll(service.find(tls, tls && !trustsOwnCa));
      } catch (SrvLookup.NotFound none) {
        absent.add(none.getMessage());
      } catch (IOException failure) {
        failed.add(failure.getMessage());
      }
    }
    // If one SRV lookup failed and the other found a single member, that may be this member, which
    // would then bootstrap a cluster of its own. Fail instead.
    if (targets.isEmpty() || (targets.size() == 1 && !failed.isEmpty())) {
      failed.addAll(absent);
      throw new IOException(String.join("; ", failed) + "; check the domain and its SRV records");
    }
    failed.forEach(failure -> warnings.add("--discovery-srv: ignoring " + failure));
    return targets;
  }

  private static MemberUrl own(List<MemberUrl> targets, List<MemberUrl> advertised)
      throws IOException {
    List<MemberUrl> own = matching(targets, advertised, true);
    if (own.size() == 1) {
      return own.get(0);
    }
    if (own.size() > 1) {
      throw new IOException("the SRV records " + own + " all name this member: keep only one");
    }
    boolean otherScheme = !matching(targets, advertised, false).isEmpty();
    throw new IOException(
        "none of the SRV records "
            + targets
            + " matches --initial-advertise-peer-urls "
            + advertised
            + (otherScheme
                ? ": https needs an _etcd-server-ssl record, and http an _etcd-server record"
                : ": add a record for this member, or correct the flag"));
  }

  private static List<MemberUrl> matching(
      List<MemberUrl> targets, List<MemberUrl> advertised, boolean sameScheme) {
    return targets.stream()
        .filter(
            target ->
                advertised.stream()
                    .filter(url -> target.scheme().equals(url.scheme()) == sameScheme)
                    .anyMatch(url -> url.port() == target.port() && isSameHost(url, target)))
        .toList();
  }

  private static boolean isSameHost(MemberUrl one, MemberUrl other) {
    return one.host().equalsIgnoreCase(other.host())
        || !Collections.disjoint(addresses(one), addresses(other));
  }

  /**
   * Resolves a host, or returns an empty list if it has no DNS record yet. That is not an error:
   * such a host must stay in the initial cluster, so that all members bootstrap with the same list.
   */
  private static List<InetAddress> addresses(MemberUrl url) {
    try {
      return List.of(InetAddress.getAllByName(url.host()));
    } catch (UnknownHostException notYet) {
      return List.of();
    }
  }
}
