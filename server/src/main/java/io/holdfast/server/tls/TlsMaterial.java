package io.holdfast.server.tls;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.pem.PemFile;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * What protects one kind of connections, made of files. When a file changes, connections that are
 * opened from then on are protected with what it says now; a session of before is not resumed.
 * While the files cannot be used, what they said before stays, and the log says so once.
 * Thread-safe.
 */
public final class TlsMaterial {
  private static final Logger LOG = System.getLogger(TlsMaterial.class.getName());
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long WARN_NANOS = TimeUnit.DAYS.toNanos(1);
  private static final int HANDSHAKE_THREADS = 2;
  private static final long IDLE_SECONDS = 5;

  /** Handshakes compute for milliseconds, and look up names: not on the threads of connections. */
  private final Executor handshakes = handshakeThreads();

  private final TlsOptions options;
  private final List<String> protocols;
  private final KeyFiles own;
  private final LongSupplier nanoTime;

  private volatile Loaded loaded;
  private long lookedAtNanos;
  private long warnedAtNanos;
  private List<Object> refused = List.of();

  private TlsMaterial(
      TlsOptions options, List<String> protocols, KeyFiles own, LongSupplier nanoTime) {
    this.options = options;
    this.protocols = protocols;
    this.own = own;
    this.nanoTime = nanoTime;
    lookedAtNanos = nanoTime.getAsLong();
    loaded = read(stateOfFiles());
    warnOfExpiry();
  }

  /**
   * Reads the files.
   *
   * @param protocols what may be spoken inside, the preferred one first, for callers that ask
   *     (ALPN)
   * @param selfSigned where this member keeps an identity that it signs itself, when the options
   *     give it none; otherwise not used
   * @throws StartupException naming the file that is unusable, and why
   */
  public static TlsMaterial load(
      TlsOptions options, List<String> protocols, SelfSigned selfSigned) {
    KeyFiles own = options.own().orElseGet(() -> selfSigned.ensure(options.selfSignedYears()));
    return new TlsMaterial(options, protocols, own, System::nanoTime);
  }

  static TlsMaterial load(TlsOptions options, List<String> protocols, LongSupplier nanoTime) {
    return new TlsMaterial(options, protocols, options.own().orElseThrow(), nanoTime);
  }

  /** One version of the files. */
  private record Loaded(
      List<Object> state,
      TlsContexts contexts,
      Validity validity,
      List<LoadedCertificate> certificates) {}

  /** When the first certificate expires that this member shows. */
  public Instant expiry() {
    return newest().validity().end();
  }

  /** The certificates that this member presents, and the CA that it trusts. */
  public List<LoadedCertificate> certificates() {
    return newest().certificates();
  }

  /** The threads that compute handshakes. */
  public Executor handshakes() {
    return handshakes;
  }

  /** For connections that others open. */
  public SslContext server() {
    return newest().contexts().server();
  }

  /** For connections that this member opens. */
  public SslContext client() {
    return newest().contexts().client();
  }

  /**
   * The handler of a connection that was opened from an address.
   *
   * @param timeoutMillis how long the handshake may take
   */
  public SslHandler serverHandler(
      ByteBufAllocator allocator, SocketAddress caller, long timeoutMillis) {
    return serverHandler(allocator, caller, timeoutMillis, handshakes);
  }

  /** The same, for a caller that passes the steps on to {@link #handshakes} in its own order. */
  public SslHandler serverHandler(
      ByteBufAllocator allocator, SocketAddress caller, long timeoutMillis, Executor steps) {
    SslContext context = server();
    SslHandler handler =
        caller instanceof InetSocketAddress address
            ? context.newHandler(
                allocator, address.getAddress().getHostAddress(), address.getPort(), steps)
            : context.newHandler(allocator, steps);
    handler.setHandshakeTimeoutMillis(timeoutMillis);
    return handler;
  }

  /**
   * Which user the caller of a connection is, by the certificate that was verified when it was
   * opened.
   *
   * @return the certificate's common name, "" if it has none; empty where certificates do not say
   *     who calls
   */
  public Optional<String> callerName(SSLSession session) {
    if (options.callerCertificates() != CallerCertificates.IDENTIFYING) {
      return Optional.empty();
    }
    try {
      X509Certificate shown = (X509Certificate) session.getPeerCertificates()[0];
      return Optional.of(new CertificateNames(shown).commonName().orElse(""));
    } catch (SSLPeerUnverifiedException nothingShown) {
      return Optional.empty();
    }
  }

  private Loaded newest() {
    refresh();
    return loaded;
  }

  private synchronized void refresh() {
    long now = nanoTime.getAsLong();
    if (now - lookedAtNanos < LOOK_NANOS) {
      return;
    }
    lookedAtNanos = now;
    if (now - warnedAtNanos >= WARN_NANOS) {
      warnOfExpiry();
    }
    List<Object> state = stateOfFiles();
    if (state.equals(loaded.state()) || state.equals(refused)) {
      return;
    }
    try {
      loaded = read(state);
      refused = List.of();
      LOG.log(Level.INFO, "reloaded the TLS files after a change");
      warnOfExpiry();
    } catch (StartupException unusable) {
      refused = state;
      LOG.log(
          Level.WARNING,
          "cannot reload the changed TLS files; the previous ones stay in use: "
              + unusable.getMessage());
    }
  }

  private void warnOfExpiry() {
    warnedAtNanos = nanoTime.getAsLong();
    String renewal =
        options.own().isPresent()
            ? "replace the file; no restart is needed"
            : "restart this member to generate a new one";
    loaded
        .validity()
        .warning(Instant.now(), renewal)
        .ifPresent(warning -> LOG.log(Level.WARNING, warning));
  }

  private Loaded read(List<Object> state) {
    try {
      Identity identity = Identity.read(own);
      Identity asClient = options.asClient().map(Identity::read).orElse(identity);
      TlsContexts contexts = new TlsContexts(options, protocols, identity, asClient, trust());
      if (options.asClient().isPresent()) {
        // Fails now rather than at the first connection.
        contexts.client();
      }
      return new Loaded(
          state,
          contexts,
          validity(identity, asClient),
          LoadedCertificate.of(options, own, identity, asClient));
    } catch (GeneralSecurityException | IOException impossible) {
      throw new StartupException("TLS cannot be set up: " + impossible.getMessage(), impossible);
    }
  }

  private Validity validity(Identity identity, Identity asClient) {
    Path asClientFile = options.asClient().orElse(own).certificate();
    return Validity.of(own.certificate(), identity.chain())
        .orShorter(Validity.of(asClientFile, asClient.chain()));
  }

  private CallerTrust trust() throws GeneralSecurityException, IOException {
    KeyStore authorities = null;
    if (options.trustedCa().isPresent()) {
      authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      int number = 0;
      for (X509Certificate one :
          new PemFile("trusted CA", options.trustedCa().get()).certificates()) {
        authorities.setCertificateEntry(String.valueOf(number++), one);
      }
    }
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    // Without a store of its own it takes the system's.
    factory.init(authorities);
    List<X509CRL> revoked =
        options
            .revoked()
            .map(file -> new PemFile("revocation list", file).revocations())
            .orElse(List.of());
    for (TrustManager one : factory.getTrustManagers()) {
      if (one instanceof X509ExtendedTrustManager extended) {
        return new CallerTrust(extended, revoked, options);
      }
    }
    throw new IllegalStateException("every JDK verifies X.509");
  }

  /** Changes whenever a file does: when it was written, how long it is, and which one it is. */
  private List<Object> stateOfFiles() {
    List<Path> files = new ArrayList<>();
    List.of(own, options.asClient().orElse(own))
        .forEach(
            identity -> {
              files.add(identity.certificate());
              files.add(identity.key());
            });
    options.trustedCa().ifPresent(files::add);
    options.revoked().ifPresent(files::add);
    return files.stream().map(TlsMaterial::stateOf).toList();
  }

  private static Object stateOf(Path file) {
    try {
      BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
      return List.of(now.lastModifiedTime(), now.size(), String.valueOf(now.fileKey()));
    } catch (IOException unreadable) {
      return "unreadable";
    }
  }

  private static Executor handshakeThreads() {
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            HANDSHAKE_THREADS,
            HANDSHAKE_THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            work -> {
              Thread thread = new Thread(work, "holdfast-tls");
              thread.setDaemon(true);
              return thread;
            });
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }
}
