package io.holdfast.server.app;

import io.holdfast.server.app.diagnosis.Finding;
import io.holdfast.server.app.diagnosis.Finding.Weight;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.transport.MemberInquiry;
import io.holdfast.server.transport.PeerSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Opens a new connection to each other member, with the TLS files as they are now. Established
 * connections hide a wrong certificate until the next restart.
 */
final class PeerChecks {
  private static final int CONNECT_MILLIS_MAX = 2_000;
  private static final long ASK_MILLIS_MAX = 20_000;

  private final ServerOptions options;
  private final Optional<PeerSecurity> tls;

  PeerChecks(ServerOptions options) {
    this.options = options;
    this.tls =
        options
            .peerTls()
            .flatMap(files -> TlsSetup.inspect(files, TlsSetup.peerAudience(options)))
            .map(files -> new TlsSetup(Optional.empty(), Optional.of(files), true).peerSecurity());
  }

  /** Returns the member list of the first member that responds, or else an empty list. */
  List<MemberRecord> members() {
    return options.initialCluster().values().stream()
        .flatMap(List::stream)
        .map(this::membersAt)
        .filter(members -> !members.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private List<MemberRecord> membersAt(MemberUrl url) {
    if (url.isSecure() && tls.isEmpty()) {
      return List.of();
    }
    try {
      return MemberInquiry.ask(
              url.toString(), tls.orElseGet(PeerSecurity::plaintext), ASK_MILLIS_MAX)
          .members();
    } catch (IOException silent) {
      return List.of();
    }
  }

  List<Finding> findings(boolean isRunning) {
    List<Finding> findings = new ArrayList<>();
    Map<String, List<MemberUrl>> members =
        isRunning ? currentMembers().orElse(options.initialCluster()) : options.initialCluster();
    members.forEach(
        (name, urls) -> {
          if (!name.equals(options.name())) {
            urls.forEach(url -> findings.add(check("member " + name, url)));
          }
        });
    return findings;
  }

  /**
   * Asks this member for the member list, because {@code --initial-cluster} does not reflect
   * membership changes.
   */
  private Optional<Map<String, List<MemberUrl>>> currentMembers() {
    Map<String, List<MemberUrl>> members = new TreeMap<>();
    for (MemberRecord member : membersAt(options.initialAdvertisePeerUrls().get(0))) {
      members.put(
          member.name().isEmpty() ? Long.toHexString(member.memberId()) : member.name(),
          member.peerUrls().stream().map(MemberUrl::parse).toList());
    }
    // The list lacks this member if it could not reach its own peer URL, as can happen behind NAT.
    // Return empty then, so that the caller falls back to --initial-cluster.
    return members.containsKey(options.name()) ? Optional.of(members) : Optional.empty();
  }

  private Finding check(String subject, MemberUrl url) {
    InetSocketAddress address = new InetSocketAddress(url.host(), url.port());
    if (address.isUnresolved()) {
      return new Finding(Weight.WRONG, subject, "cannot resolve host " + url.host());
    }
    try (Socket socket = new Socket()) {
      socket.connect(address, CONNECT_MILLIS_MAX);
    } catch (IOException unreached) {
      return new Finding(
          Weight.WRONG,
          subject,
          url
              + " is unreachable ("
              + unreached.getMessage()
              + "): check that it is running and that no firewall blocks this host");
    }
    if (url.isSecure() && tls.isPresent()) {
      try {
        MemberInquiry.ask(url.toString(), tls.get(), ASK_MILLIS_MAX);
      } catch (IOException refused) {
        return new Finding(
            Weight.WRONG,
            subject,
            "a new connection to "
                + url
                + " fails ("
                + refused.getMessage()
                + "), so a restarted member could not rejoin: give both members peer certificates"
                + " from the cluster's CA, for example with holdfast cluster renew");
      }
    }
    return new Finding(Weight.FINE, subject, "listening at " + url);
  }
}
