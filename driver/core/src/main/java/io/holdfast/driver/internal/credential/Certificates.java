package io.holdfast.driver.internal.credential;

import io.grpc.okhttp.internal.OkHostnameVerifier;
import java.io.UncheckedIOException;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;

/** What certificates say, in words for whoever has to replace them. */
public final class Certificates {
  private static final int NAMES_MAX = 10;
  private static final int LENGTH_MAX = 200;

  private Certificates() {}

  /** Which of them is not valid now, and since or until when. */
  public static Optional<String> expiry(List<? extends Certificate> chain) {
    Instant now = Instant.now();
    for (Certificate each : chain) {
      if (each instanceof X509Certificate certificate) {
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        if (now.isAfter(until) || now.isBefore(from)) {
          return Optional.of(
              "the certificate of "
                  + shown(certificate.getSubjectX500Principal())
                  + (now.isAfter(until)
                      ? " expired on " + until + "; renew it"
                      : " is not valid before "
                          + from
                          + "; check the system clock, which shows "
                          + now));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Whether the server's certificate is for this host.
   *
   * @throws UncheckedIOException if it is not, with the names that it is for: the transport would
   *     say nothing of them
   */
  public static boolean verifyName(String host, SSLSession session) {
    if (OkHostnameVerifier.INSTANCE.verify(host, session)) {
      return true;
    }
    throw new UncheckedIOException(
        new SSLPeerUnverifiedException(
            "the server's certificate is not valid for "
                + host
                + "; it is issued for "
                + names(session)));
  }

  private static String names(SSLSession session) {
    try {
      X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null
          ? shown(certificate.getSubjectX500Principal()) + ", without subject alternative names"
          : printable(
              names.stream()
                  .limit(NAMES_MAX)
                  .map(name -> String.valueOf(name.get(1)))
                  .collect(Collectors.joining(", ")));
    } catch (SSLPeerUnverifiedException | CertificateParsingException unreadable) {
      return "names that cannot be read: " + unreadable.getMessage();
    }
  }

  public static String shown(X500Principal name) {
    return printable(name.getName());
  }

  /** Anybody may have written it. */
  private static String printable(String text) {
    String shown = text.replaceAll("\\p{Cntrl}", "?");
    return shown.length() > LENGTH_MAX ? shown.substring(0, LENGTH_MAX) + "..." : shown;
  }
}
