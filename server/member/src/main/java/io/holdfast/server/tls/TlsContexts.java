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
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLException;

/** Netty's contexts for one version of the TLS files. Thread-safe. */
final class TlsContexts {
  private final TlsOptions options;
  private final List<String> protocols;
  private final Identity asClient;
  private final CallerTrust trust;
  private final SslContext server;
  private SslContext client;

  TlsContexts(
      TlsOptions options,
      List<String> protocols,
      Identity asServer,
      Identity asClient,
      CallerTrust trust) {
    this.options = options;
    this.protocols = protocols;
    this.asClient = asClient;
    this.trust = trust;
    boolean demands = options.callerCertificates() != CallerCertificates.IGNORED;
    server =
        build(
            SslContextBuilder.forServer(asServer.key(), asServer.certificates())
                .trustManager(trust)
                .clientAuth(demands ? ClientAuth.REQUIRE : ClientAuth.NONE));
  }

  SslContext server() {
    return server;
  }

  /**
   * Returns the client context. It is built on first use, because only the connections to peers
   * need it.
   */
  synchronized SslContext client() {
    if (client == null) {
      client =
          build(
              SslContextBuilder.forClient()
                  .trustManager(options.verifiesServers() ? trust : new TrustEverybody())
                  .keyManager(asClient.key(), asClient.certificates())
                  // Let TLS sessions expire after one second, because gRPC does not check the
                  // server's certificate again when it resumes a session.
                  .sessionTimeout(1));
    }
    return client;
  }

  private SslContext build(SslContextBuilder builder) {
    builder
        .sslProvider(SslProvider.JDK)
        // Use JKS because it is faster: PKCS12 would spend 10,000 rounds deriving a key from an
        // empty password. The key store is only in memory, so it needs no protection.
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
    }
    try {
      return builder.build();
    } catch (SSLException refused) {
      throw new StartupException("TLS cannot be set up: " + refused.getMessage(), refused);
    }
  }
}
