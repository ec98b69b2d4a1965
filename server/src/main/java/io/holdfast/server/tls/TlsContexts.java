package io.holdfast.server.tls;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.pem.Identity;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;

/**
 * Netty's contexts for one version of the TLS files, each built on first use. The native memory of
 * a connection is freed when it closes, and that of a context when it is garbage collected, so a
 * reload cannot free a context that is still in use. Thread-safe.
 */
final class TlsContexts {
  private final TlsOptions options;
  private final List<String> protocols;
  private final Identity asServer;
  private final Identity asClient;
  private final CallerTrust trust;
  private final Map<SslProvider, SslContext> servers = new EnumMap<>(SslProvider.class);
  private final Map<SslProvider, SslContext> clients = new EnumMap<>(SslProvider.class);

  TlsContexts(
      TlsOptions options,
      List<String> protocols,
      Identity asServer,
      Identity asClient,
      CallerTrust trust) {
    this.options = options;
    this.protocols = protocols;
    this.asServer = asServer;
    this.asClient = asClient;
    this.trust = trust;
  }

  /** Why these files and options need the JDK; empty if BoringSSL supports them. */
  Optional<String> jdkReason() {
    if (options.provider() == TlsProvider.JDK) {
      return Optional.of("--tls-provider is jdk");
    }
    var certificates = new ArrayList<>(asServer.chain());
    certificates.addAll(asClient.chain());
    if (options.trustedCa().isPresent()) {
      certificates.addAll(List.of(trust.getAcceptedIssuers()));
    }
    return BoringSsl.obstacle(certificates, options.cipherSuites());
  }

  synchronized SslContext server(SslProvider provider) {
    return servers.computeIfAbsent(provider, this::newServer);
  }

  synchronized SslContext client(SslProvider provider) {
    return clients.computeIfAbsent(provider, this::newClient);
  }

  private SslContext newServer(SslProvider provider) {
    boolean demands = options.callerCertificates() != CallerCertificates.IGNORED;
    return build(
        SslContextBuilder.forServer(asServer.key(), asServer.certificates())
            .trustManager(trust)
            .clientAuth(demands ? ClientAuth.REQUIRE : ClientAuth.NONE),
        provider);
  }

  private SslContext newClient(SslProvider provider) {
    return build(
        SslContextBuilder.forClient()
            .trustManager(options.verifiesServers() ? trust : new TrustEverybody())
            .keyManager(asClient.key(), asClient.certificates())
            // gRPC does not check the server's certificate again when it resumes a session.
            .sessionTimeout(1),
        provider);
  }

  private SslContext build(SslContextBuilder builder, SslProvider provider) {
    builder
        .sslProvider(provider)
        // Only in memory. PKCS12 would derive a key from an empty password, in 10,000 rounds.
        .keyStoreType("JKS")
        .protocols(
            Arrays.stream(TlsVersion.values())
                .filter(one -> one.compareTo(options.min()) >= 0)
                .filter(one -> one.compareTo(options.max()) <= 0)
                .map(TlsVersion::protocol)
                .toArray(String[]::new))
        .applicationProtocolConfig(
            new ApplicationProtocolConfig(
                Protocol.ALPN,
                SelectorFailureBehavior.NO_ADVERTISE,
                SelectedListenerFailureBehavior.ACCEPT,
                protocols));
    if (!options.cipherSuites().isEmpty()) {
      builder.ciphers(CipherSuites.with(options.cipherSuites(), options.max()));
    } else if (provider != SslProvider.JDK) {
      builder.ciphers(null, (chosen, defaults, supported) -> CipherSuites.allowedAmong(defaults));
    }
    try {
      return builder.build();
    } catch (SSLException refused) {
      throw new StartupException("TLS cannot be set up: " + refused.getMessage(), refused);
    }
  }
}
