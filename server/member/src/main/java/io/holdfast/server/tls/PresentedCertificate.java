package io.holdfast.server.tls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/** Reads the certificate of a port for a diagnosis. It is not verified, and no data is sent. */
public final class PresentedCertificate {
  private static final int MILLIS_MAX = 10_000;

  private PresentedCertificate() {}

  /**
   * Returns the certificate that a server presents. Throws an {@link IOException} if no handshake
   * succeeds.
   */
  public static X509Certificate at(String host, int port) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new TrustEverybody()}, null);
      try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket()) {
        socket.connect(new InetSocketAddress(host, port), MILLIS_MAX);
        socket.setSoTimeout(MILLIS_MAX);
        socket.startHandshake();
        return (X509Certificate) socket.getSession().getPeerCertificates()[0];
      }
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }
}
