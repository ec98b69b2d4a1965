package io.holdfast.driver.internal.channel;

import io.holdfast.driver.internal.credential.Certificates;
import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Trusts whom the Java runtime trusts, and says in plain words why it does not. */
final class ExplainingTrustManager extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager checking;
  private final String authorities;

  /**
   * @param authorities where the authorities are from
   */
  ExplainingTrustManager(X509ExtendedTrustManager checking, String authorities) {
    this.checking = checking;
    this.authorities = authorities;
  }

  private interface Check {
    void run() throws CertificateException;
  }

  private void explain(X509Certificate[] chain, Check check) throws CertificateException {
    try {
      check.run();
    } catch (CertificateException refused) {
      Optional<String> reason = reason(List.of(chain), refused);
      if (reason.isEmpty()) {
        throw refused;
      }
      // Not as its cause: the deepest one is what users are told.
      CertificateException explained = new CertificateException(reason.get());
      explained.addSuppressed(refused);
      throw explained;
    }
  }

  private Optional<String> reason(List<X509Certificate> chain, CertificateException refused) {
    Throwable deepest = refused;
    while (deepest.getCause() != null) {
      deepest = deepest.getCause();
    }
    Optional<String> expired = Certificates.expiry(chain);
    return expired.isPresent() || !(deepest instanceof CertPathBuilderException)
        ? expired
        : Optional.of(
            "the certificate of "
                + Certificates.shown(chain.get(0).getSubjectX500Principal())
                + " is signed by "
                + Certificates.shown(chain.get(chain.size() - 1).getIssuerX500Principal())
                + ", which is not a trusted CA in "
                + authorities);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    explain(chain, () -> checking.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    explain(chain, () -> checking.checkServerTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    explain(chain, () -> checking.checkServerTrusted(chain, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checking.checkClientTrusted(chain, type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checking.checkClientTrusted(chain, type, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    checking.checkClientTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return checking.getAcceptedIssuers();
  }
}
