package io.holdfast.server.app;

import io.holdfast.server.admission.Door;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.tls.Audience;
import io.holdfast.server.tls.CertificateExpiry;
import io.holdfast.server.tls.SelfSigned;
import io.holdfast.server.tls.TlsMaterial;
import io.holdfast.server.tls.TlsOptions;
import io.holdfast.server.transport.PeerCertificates;
import io.holdfast.server.transport.PeerSecurity;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What protects this process's connections.
 *
 * @param clients for clients; empty when no URL of theirs asks for it
 * @param peers for the other members; empty when this member has no certificate for them
 * @param peerPortIsProtected whether the other members have to call this one with TLS
 */
record TlsSetup(
    Optional<TlsMaterial> clients, Optional<TlsMaterial> peers, boolean peerPortIsProtected) {
  /** Nothing is protected. */
  static final TlsSetup NONE = new TlsSetup(Optional.empty(), Optional.empty(), false);

  /** HTTP/2 comes first, as in etcd, because some gRPC clients offer both. */
  private static final List<String> CLIENT_PROTOCOLS = List.of("h2", "http/1.1");

  private static final List<String> PEER_PROTOCOLS = List.of("h2");
  private static final String FIXTURES = "fixtures";

  /**
   * Reads the files that the options name.
   *
   * @throws io.holdfast.server.error.StartupException naming the file that is unusable
   */
  static TlsSetup load(ServerOptions options) {
    return load(options, UnaryOperator.identity());
  }

  /**
   * @param relocate may put a self-signed certificate elsewhere than into the data directory
   */
  static TlsSetup load(ServerOptions options, UnaryOperator<SelfSigned> relocate) {
    SelfSigned client =
        selfSigned(options, "client", clientUrls(options), options.advertiseClientUrls());
    SelfSigned peer =
        selfSigned(options, "peer", options.listenPeerUrls(), options.initialAdvertisePeerUrls());
    return new TlsSetup(
        options
            .clientTls()
            .map(tls -> material(tls, CLIENT_PROTOCOLS, client, relocate, clientAudience(options))),
        options
            .peerTls()
            .map(tls -> material(tls, PEER_PROTOCOLS, peer, relocate, peerAudience(options))),
        options.listenPeerUrls().stream().anyMatch(MemberUrl::isSecure));
  }

  private static TlsMaterial material(
      TlsOptions tls,
      List<String> protocols,
      SelfSigned own,
      UnaryOperator<SelfSigned> relocate,
      Audience audience) {
    return TlsMaterial.load(
        tls, protocols, tls.own().isEmpty() ? relocate.apply(own) : own, audience);
  }

  /**
   * Loads one port's files for a check. Returns nothing if they are unusable, which {@link
   * DoctorChecks} reports, or if loading would create a self-signed certificate.
   */
  static Optional<TlsMaterial> inspect(TlsOptions tls, Audience audience) {
    try {
      return tls.own().map(own -> TlsMaterial.load(tls, PEER_PROTOCOLS, null, audience));
    } catch (StartupException unusable) {
      return Optional.empty();
    }
  }

  static Audience clientAudience(ServerOptions options) {
    return new Audience(false, secureHosts(options.advertiseClientUrls()));
  }

  static Audience peerAudience(ServerOptions options) {
    return new Audience(true, secureHosts(options.initialAdvertisePeerUrls()));
  }

  private static List<String> secureHosts(List<MemberUrl> urls) {
    return urls.stream()
        .filter(url -> url.isSecure() && !url.isUnixSocket())
        .map(MemberUrl::host)
        .distinct()
        .toList();
  }

  /** When the certificates expire that this member shows, by the kind of port. */
  Map<Door, Instant> expiries() {
    Map<Door, Instant> expiries = new EnumMap<>(Door.class);
    clients.ifPresent(material -> expiries.put(Door.CLIENTS, material.expiry()));
    peers.ifPresent(material -> expiries.put(Door.PEERS, material.expiry()));
    return expiries;
  }

  /** When each certificate expires, including the trusted CAs. */
  List<CertificateExpiry> allExpiries() {
    List<CertificateExpiry> all = new ArrayList<>();
    clients.ifPresent(tls -> tls.certificates().forEach(one -> all.add(one.expiry("clients"))));
    peers.ifPresent(tls -> tls.certificates().forEach(one -> all.add(one.expiry("peers"))));
    return all;
  }

  private static List<MemberUrl> clientUrls(ServerOptions options) {
    return Stream.of(
            options.listenClientUrls(), options.listenClientHttpUrls(), options.listenMetricsUrls())
        .flatMap(List::stream)
        .toList();
  }

  /** The peer port as its URLs ask for it. */
  PeerSecurity peerSecurity() {
    if (peers.isPresent() && !peerPortIsProtected) {
      return PeerSecurity.tlsForCallsOnly(certificates(peers.get()));
    }
    return peers
        .map(TlsSetup::certificates)
        .map(PeerSecurity::tls)
        .orElseGet(PeerSecurity::plaintext);
  }

  private static PeerCertificates certificates(TlsMaterial material) {
    return new PeerCertificates() {
      @Override
      public SslHandler serverHandler(
          ByteBufAllocator allocator, SocketAddress caller, long timeoutMillis) {
        return material.serverHandler(allocator, caller, timeoutMillis);
      }

      @Override
      public SslContext client() {
        return material.client();
      }
    };
  }

  private static SelfSigned selfSigned(
      ServerOptions options, String side, List<MemberUrl> listen, List<MemberUrl> advertised) {
    return new SelfSigned(
        options.dataDir().resolve(FIXTURES).resolve(side),
        Stream.concat(listen.stream(), advertised.stream())
            .filter(url -> !url.isUnixSocket())
            .map(MemberUrl::host)
            .toList());
  }
}
