package io.holdfast.server.transport;

import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.server.input.MemberUrl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/** How connections between members are protected: the one place that knows about encryption. */
public interface PeerSecurity {
  /**
   * What the peer port asks of those who connect.
   *
   * @param refused told in a sentence who was not let in, and why
   */
  ServerCredentials ofServer(Consumer<String> refused);

  /**
   * Protects a connection as the peer's URL says: a cluster that changes from http to https has
   * members of both kinds for a while.
   */
  void protect(NettyChannelBuilder channel, MemberUrl url);

  /** The certificates with which other members are called at https URLs, if any were given. */
  default Optional<PeerCertificates> ofCalls() {
    return Optional.empty();
  }

  /** The certificates of the peer port; empty if it has no TLS. */
  default Optional<PeerCertificates> ofPort() {
    return Optional.empty();
  }

  /** The peer port without protection, for networks that are trusted. */
  static PeerSecurity plaintext() {
    return new PeerSecurity() {
      @Override
      public ServerCredentials ofServer(Consumer<String> refused) {
        return InsecureServerCredentials.create();
      }

      @Override
      public void protect(NettyChannelBuilder channel, MemberUrl url) {
        if (url.isSecure()) {
          // Nothing was said about whom to trust, so the system's authorities it is.
          channel.sslContext(trustingTheSystem());
        } else {
          channel.usePlaintext();
        }
      }
    };
  }

  /** The peer port with TLS. */
  static PeerSecurity tls(PeerCertificates certificates) {
    return new PeerSecurity() {
      @Override
      public ServerCredentials ofServer(Consumer<String> refused) {
        return InternalNettyServerCredentials.create(new TlsNegotiator(certificates, refused));
      }

      @Override
      public Optional<PeerCertificates> ofCalls() {
        return Optional.of(certificates);
      }

      @Override
      public Optional<PeerCertificates> ofPort() {
        return Optional.of(certificates);
      }

      @Override
      public void protect(NettyChannelBuilder channel, MemberUrl url) {
        protectWith(certificates, channel, url);
      }
    };
  }

  /** The peer port without protection, though other members are called with TLS at https URLs. */
  static PeerSecurity tlsForCallsOnly(PeerCertificates certificates) {
    return new PeerSecurity() {
      @Override
      public Optional<PeerCertificates> ofCalls() {
        return Optional.of(certificates);
      }

      @Override
      public ServerCredentials ofServer(Consumer<String> refused) {
        return InsecureServerCredentials.create();
      }

      @Override
      public void protect(NettyChannelBuilder channel, MemberUrl url) {
        protectWith(certificates, channel, url);
      }
    };
  }

  /** gRPC's default would load the native library, which a member without TLS flags never does. */
  private static SslContext trustingTheSystem() {
    try {
      return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK).build();
    } catch (SSLException impossible) {
      throw new IllegalStateException("every JDK has TLS", impossible);
    }
  }

  private static void protectWith(
      PeerCertificates certificates, NettyChannelBuilder channel, MemberUrl url) {
    if (url.isSecure()) {
      channel.sslContext(certificates.client());
    } else {
      channel.usePlaintext();
    }
  }
}
