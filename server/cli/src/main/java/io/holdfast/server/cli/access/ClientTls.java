package io.holdfast.server.cli.access;

import io.grpc.netty.GrpcSslContexts;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.pem.PemFile;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLException;

/** The files of an {@link Access} as the network library wants them. */
final class ClientTls {
  private ClientTls() {}

  /**
   * @throws CommandFailure naming the file that is unusable, and why
   */
  static SslContext of(Access access) {
    SslContextBuilder builder =
        GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
    // Only in memory. PKCS12 would derive a key from an empty password, in 10,000 rounds.
    builder.keyStoreType("JKS");
    try {
      access
          .authority()
          .map(file -> new PemFile("CA certificate of --cacert", file).certificates())
          .ifPresent(trusted -> builder.trustManager(trusted.toArray(X509Certificate[]::new)));
      access
          .certificate()
          .map(file -> Identity.read(new KeyFiles(file, access.key().orElseThrow())))
          .ifPresent(own -> builder.keyManager(own.key(), own.certificates()));
      return builder.build();
    } catch (StartupException | SSLException unusable) {
      throw CommandFailure.usage(unusable.getMessage(), "Check --cacert, --cert and --key.");
    }
  }
}
