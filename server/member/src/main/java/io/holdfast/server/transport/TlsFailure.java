package io.holdfast.server.transport;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Says in a few words why two members could not agree on a protected connection. */
final class TlsFailure {
  private static final int CAUSES_MAX = 20;

  private TlsFailure() {}

  /** What went wrong, when it was the protection that did. */
  static Optional<String> of(Throwable failure) {
    Throwable at = failure;
    for (int i = 0; at != null && i < CAUSES_MAX; i++) {
      if (at instanceof SSLException tls) {
        return Optional.of(reason(tls));
      }
      at = at.getCause();
    }
    return Optional.empty();
  }

  private static String reason(SSLException failure) {
    if (failure instanceof NotSslRecordException) {
      return "it does not use TLS: use https:// peer URLs on all members, or http:// on all";
    }
    if (failure instanceof SslHandshakeTimeoutException) {
      return "the handshake timed out";
    }
    Throwable root = failure;
    for (int i = 0; root.getCause() != null && i < CAUSES_MAX; i++) {
      root = root.getCause();
    }
    String said = Objects.requireNonNullElse(root.getMessage(), root.getClass().getSimpleName());
    if (root instanceof CertificateExpiredException) {
      return "its certificate has expired (" + said + "): replace it";
    }
    if (root instanceof CertificateNotYetValidException) {
      return "its certificate is not valid yet (" + said + "): compare the clocks";
    }
    if (root instanceof CertPathBuilderException) {
      return "its certificate is not signed by a CA in --peer-trusted-ca-file (" + said + ")";
    }
    return said.contains("Received fatal alert")
        ? "it rejected this member's certificate or TLS settings (" + said + "); see its server log"
        : said;
  }
}
