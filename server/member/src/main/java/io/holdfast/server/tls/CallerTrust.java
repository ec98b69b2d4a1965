package io.holdfast.server.tls;

import io.netty.handler.ssl.ResumableX509ExtendedTrustManager;
import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Believes a certificate when the authorities do, it is not revoked, and it is for somebody who is
 * let in. Servers that this member calls are held to the first two only, and to the host's name by
 * the JDK.
 */
final class CallerTrust extends X509ExtendedTrustManager
    implements ResumableX509ExtendedTrustManager {
  private static final String ANY_KEY_EXCHANGE = "UNKNOWN";

  private final X509ExtendedTrustManager authorities;
  private final List<X509CRL> revoked;
  private final TlsOptions options;

  CallerTrust(X509ExtendedTrustManager authorities, List<X509CRL> revoked, TlsOptions options) {
    this.authorities = authorities;
    this.revoked = revoked;
    this.options = options;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    authorities.checkClientTrusted(chain, type, engine);
    checkCaller(chain, engine.getPeerHost());
  }

  /**
   * Only the time can have changed since the full handshake: after a change of the CA or CRL file,
   * no earlier session is resumed. A chain may contain an expired certificate that is not needed.
   */
  @Override
  public void resumeClientTrusted(X509Certificate[] chain, SSLEngine engine)
      throws CertificateException {
    if (hasExpired(chain)) {
      authorities.checkClientTrusted(chain, ANY_KEY_EXCHANGE);
    }
  }

  @Override
  public void resumeServerTrusted(X509Certificate[] chain, SSLEngine engine)
      throws CertificateException {
    if (hasExpired(chain)) {
      authorities.checkServerTrusted(chain, ANY_KEY_EXCHANGE);
    }
  }

  private static boolean hasExpired(X509Certificate[] chain) {
    Instant now = Instant.now();
    return Arrays.stream(chain).anyMatch(one -> one.getNotAfter().toInstant().isBefore(now));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    authorities.checkClientTrusted(chain, type, socket);
    checkCaller(chain, socket.getInetAddress().getHostAddress());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    authorities.checkClientTrusted(chain, type);
    checkCaller(chain, null);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    String host = engine.getPeerHost();
    if (host == null || isKnownToJdk(host)) {
      authorities.checkServerTrusted(chain, type, engine);
    } else {
      authorities.checkServerTrusted(chain, type);
      if (!new CertificateNames(chain[0]).covers(host)) {
        throw new CertificateException("the certificate is not for " + host);
      }
    }
    checkNotRevoked(chain);
  }

  /**
   * The JDK compares no host name with an underscore, as Compose makes them, with a certificate.
   */
  private static boolean isKnownToJdk(String host) {
    try {
      return CertificateNames.isAddress(host) || !new SNIHostName(host).getAsciiName().isEmpty();
    } catch (IllegalArgumentException noHostName) {
      return false;
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    authorities.checkServerTrusted(chain, type, socket);
    checkNotRevoked(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    authorities.checkServerTrusted(chain, type);
    checkNotRevoked(chain);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.getAcceptedIssuers();
  }

  private void checkCaller(X509Certificate[] chain, String address) throws CertificateException {
    checkNotRevoked(chain);
    CertificateNames names = new CertificateNames(chain[0]);
    List<String> commonNames = options.allowedCommonNames();
    if (!commonNames.isEmpty() && !commonNames.contains(names.commonName().orElse(""))) {
      throw new CertificateException(
          "the certificate is for "
              + names.commonName().orElse("nobody")
              + ", which is not an allowed common name");
    }
    List<String> hosts = options.allowedHostnames();
    if (!hosts.isEmpty() && hosts.stream().noneMatch(names::covers)) {
      throw new CertificateException("the certificate matches none of the allowed hostnames");
    }
    if (options.bindsCallersToAddresses() && address != null && names.hasHosts()) {
      checkAddress(names, address);
    }
  }

  private void checkNotRevoked(X509Certificate[] chain) throws CertificateException {
    for (X509Certificate certificate : chain) {
      if (revoked.stream().anyMatch(list -> list.isRevoked(certificate))) {
        throw new CertificateException(
            "the certificate with the serial number "
                + certificate.getSerialNumber().toString(16)
                + " has been revoked");
      }
    }
  }

  /** By address, or by a name in the certificate that leads to it. */
  private static void checkAddress(CertificateNames names, String address)
      throws CertificateException {
    boolean named =
        names.names().stream().anyMatch(name -> !name.startsWith("*") && leads(name, address));
    if (named || names.covers(address)) {
      return;
    }
    throw new CertificateException(
        "the certificate is not valid for " + address + ", the caller's address");
  }

  private static boolean leads(String name, String address) {
    try {
      InetAddress caller = InetAddress.getByName(address);
      for (InetAddress one : InetAddress.getAllByName(name)) {
        if (one.equals(caller)) {
          return true;
        }
      }
      return false;
    } catch (UnknownHostException unknown) {
      return false;
    }
  }
}
