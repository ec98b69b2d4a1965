package io.holdfast.driver.internal.channel;

import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.internal.credential.CertificateFile;
import io.holdfast.driver.internal.credential.Certificates;
import io.holdfast.driver.internal.credential.PemFile;
import io.holdfast.driver.internal.settings.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Makes encrypted sockets from the files that a URL names. The files are read again for each
 * socket, so that renewed certificates are used from the next connection on. While they cannot be
 * used, perhaps because they are just being replaced, those of before stay in force.
 */
final class TlsSocketFactory extends SSLSocketFactory {
  private static final System.Logger LOG = System.getLogger(TlsSocketFactory.class.getName());
  private static final List<DriverProperty> FILES =
      List.of(DriverProperty.ROOT_CERT, DriverProperty.CERT, DriverProperty.KEY);
  private static final char[] NO_PASSWORD = {};

  private final Settings settings;
  private Files files;
  private SSLSocketFactory factory;
  private String complaint = "";

  /** What all files said at one time. Not a record: those would show the password. */
  private static final class Files {
    private final Map<DriverProperty, CertificateFile> named = new EnumMap<>(DriverProperty.class);
    private final List<String> passwords;

    Files(Settings settings) throws IOException {
      for (DriverProperty property : FILES) {
        Optional<Path> file = settings.file(property);
        if (file.isPresent()) {
          named.put(property, CertificateFile.read(file.get()));
        }
      }
      passwords = settings.keyPasswords();
    }

    boolean sayTheSameAs(Files others) {
      return named.equals(others.named) && passwords.equals(others.passwords);
    }
  }

  TlsSocketFactory(Settings settings) {
    this.settings = settings;
    try {
      this.files = new Files(settings);
      this.factory = factory(files);
    } catch (GeneralSecurityException | IOException unusable) {
      throw HoldfastException.invalidArgument(
          "a certificate or key cannot be used: " + PemFile.reason(unusable));
    }
  }

  /** What the files say by now, as far as it can be used. */
  private synchronized SSLSocketFactory factory() {
    try {
      Files found = new Files(settings);
      if (!found.sayTheSameAs(files)) {
        factory = factory(found);
        files = found;
      }
      complaint = "";
    } catch (GeneralSecurityException | IOException unusable) {
      String reason = PemFile.reason(unusable);
      if (!reason.equals(complaint)) {
        complaint = reason;
        LOG.log(
            System.Logger.Level.WARNING,
            "cannot load the renewed certificate or key; keeping the previous one: " + reason);
      }
    }
    return factory;
  }

  private static SSLSocketFactory factory(Files files)
      throws GeneralSecurityException, IOException {
    try {
      return factory(files, files.passwords.get(0));
    } catch (GeneralSecurityException | IOException unusable) {
      if (files.passwords.size() == 1) {
        throw unusable;
      }
      return factory(files, files.passwords.get(1));
    }
  }

  private static SSLSocketFactory factory(Files files, String password)
      throws GeneralSecurityException, IOException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keyManagers(files, password), trustManagers(files, password), null);
    return context.getSocketFactory();
  }

  private static TrustManager[] trustManagers(Files files, String password)
      throws GeneralSecurityException, IOException {
    CertificateFile rootcert = files.named.get(DriverProperty.ROOT_CERT);
    KeyStore authorities = null;
    if (rootcert != null) {
      authorities = emptyStore();
      int number = 0;
      for (Certificate authority : rootcert.authorities(password)) {
        authorities.setCertificateEntry("authority" + number++, authority);
      }
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    // Without a store they are those of the Java runtime.
    trust.init(authorities);
    String source = rootcert == null ? "the JVM trust store" : rootcert.toString();
    return Stream.of(trust.getTrustManagers())
        .map(
            manager ->
                manager instanceof X509ExtendedTrustManager checking
                    ? new ExplainingTrustManager(checking, source)
                    : manager)
        .toArray(TrustManager[]::new);
  }

  /** Null for none, as {@link SSLContext#init} wants it. */
  private static KeyManager[] keyManagers(Files files, String password)
      throws GeneralSecurityException, IOException {
    CertificateFile cert = files.named.get(DriverProperty.CERT);
    CertificateFile key = files.named.getOrDefault(DriverProperty.KEY, cert);
    if (key == null) {
      return null;
    }
    List<Certificate> chain = (cert == null ? key : cert).chain(password);
    PrivateKey privateKey = key.privateKey(password);
    if (!PemFile.belongTogether(privateKey, chain.get(0).getPublicKey())) {
      throw new IOException(
          "the private key in " + key + " does not match the certificate in " + cert);
    }
    Certificates.expiry(chain)
        .ifPresent(
            reason ->
                LOG.log(
                    System.Logger.Level.WARNING,
                    "servers will reject the client certificate: " + reason + " (" + key + ")"));
    KeyStore own = emptyStore();
    own.setKeyEntry("client", privateKey, NO_PASSWORD, chain.toArray(new Certificate[0]));
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(own, NO_PASSWORD);
    return keys.getKeyManagers();
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    // Only in memory. PKCS12 would derive a key from the empty password, in 10,000 rounds.
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, NO_PASSWORD);
    return store;
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return factory().getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return factory().getSupportedCipherSuites();
  }

  @Override
  public Socket createSocket(Socket plain, String host, int port, boolean autoClose)
      throws IOException {
    return new FixedTlsSocket(
        (SSLSocket) factory().createSocket(plain, host, port, autoClose),
        TransportSocket.renewalOf(plain));
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return fixed(factory().createSocket(host, port));
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress localHost, int localPort)
      throws IOException {
    return fixed(factory().createSocket(host, port, localHost, localPort));
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return fixed(factory().createSocket(host, port));
  }

  @Override
  public Socket createSocket(InetAddress address, int port, InetAddress localAddress, int localPort)
      throws IOException {
    return fixed(factory().createSocket(address, port, localAddress, localPort));
  }

  private static Socket fixed(Socket socket) {
    return new FixedTlsSocket((SSLSocket) socket, TransportSocket.renewalOf(socket));
  }
}
