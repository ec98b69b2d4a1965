package io.holdfast.server.tls;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * What protects one kind of connections, made of files. When a file changes, connections that are
 * opened from then on are protected with what it says now; a session of before is not resumed.
 * While the files cannot be used, or the other side would reject them, what they said before stays,
 * and the log says so. Thread-safe.
 */
public final class TlsMaterial {
  /** Beside a client port's certificate, this optional file lists the CAs that clients trust. */
  public static final String CLIENT_PORT_CA = "client-port-ca.pem";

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
  private final Audience audience;
  private final CertificateReview review;
  private final LongSupplier nanoTime;

  private volatile Loaded loaded;
  private long lookedAtNanos;
  private long warnedAtNanos;

  /** The state of the files when they were last read. */
  private List<Object> seen;

  /** When to read refused files again, even if they have not changed. */
  private Instant retryAt = Instant.MAX;

  private TlsMaterial(
      TlsOptions options,
      List<String> protocols,
      KeyFiles own,
      Audience audience,
      LongSupplier nanoTime) {
    this.options = options;
    this.protocols = protocols;
    this.own = own;
    this.audience = audience;
    this.review = new CertificateReview(options, audience, own.certificate());
    this.nanoTime = nanoTime;
    lookedAtNanos = nanoTime.getAsLong();
    seen = stateOfFiles();
    loaded = prepare(TlsFiles.read(options, own, audience));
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
    return load(options, protocols, selfSigned, Audience.ANY_CLIENT);
  }

  /** Does the same for a known audience, whose needs a reload then considers. */
  public static TlsMaterial load(
      TlsOptions options, List<String> protocols, SelfSigned selfSigned, Audience audience) {
    KeyFiles own = options.own().orElseGet(() -> selfSigned.ensure(options.selfSignedYears()));
    return new TlsMaterial(options, protocols, own, audience, System::nanoTime);
  }

  static TlsMaterial load(TlsOptions options, List<String> protocols, LongSupplier nanoTime) {
    return new TlsMaterial(
        options, protocols, options.own().orElseThrow(), Audience.ANY_CLIENT, nanoTime);
  }

  /** One version of the files. */
  private record Loaded(
      TlsFiles files,
      TlsContexts contexts,
      Validity validity,
      List<LoadedCertificate> certificates) {}

  /** When the first certificate expires that this member shows. */
  public Instant expiry() {
    return newest().validity().end();
  }

  /** Whether the certificate that this port presents is valid for a host. */
  public boolean covers(String host) {
    return new CertificateNames(newest().files().own().chain().get(0)).covers(host);
  }

  /** The certificates that this member presents, and the CA that it trusts. */
  public List<LoadedCertificate> certificates() {
    return newest().certificates();
  }

  /** Returns the reasons for which the other side may reject the certificates in use. */
  public List<CertificateProblem> problems() {
    return review.problems(newest().files(), Instant.now());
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
    if (state.equals(seen) && Instant.now().isBefore(retryAt)) {
      return;
    }
    seen = state;
    retryAt = Instant.MAX;
    try {
      reload(TlsFiles.read(options, own, audience), Instant.now());
    } catch (StartupException unusable) {
      warnOfRefusal(unusable.getMessage());
    }
  }

  private void reload(TlsFiles changed, Instant now) {
    CertificateReview.Choice choice = review.choose(loaded.files(), changed, now);
    if (choice.refused().isEmpty()) {
      loaded = prepare(changed);
      LOG.log(Level.INFO, "reloaded the TLS files after a change");
      warnOfExpiry();
      return;
    }
    if (!choice.files().equals(loaded.files())) {
      loaded = prepare(choice.files());
    }
    // The verdict changes when a new certificate becomes valid, or a current one expires.
    retryAt =
        Stream.of(
                changed.own(), changed.asClient(), loaded.files().own(), loaded.files().asClient())
            .flatMap(identity -> identity.chain().stream())
            .flatMap(
                one -> Stream.of(one.getNotBefore().toInstant(), one.getNotAfter().toInstant()))
            .filter(now::isBefore)
            .reduce(now.plusNanos(WARN_NANOS), (one, other) -> one.isBefore(other) ? one : other);
    warnOfRefusal(
        choice.refused().stream().map(CertificateProblem::text).collect(Collectors.joining("; ")));
  }

  private static void warnOfRefusal(String reason) {
    LOG.log(
        Level.WARNING,
        "cannot reload the changed TLS files; the previous ones stay in use: " + reason);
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

  private Loaded prepare(TlsFiles files) {
    TlsContexts contexts =
        new TlsContexts(options, protocols, files.own(), files.asClient(), files.trust(options));
    if (options.asClient().isPresent()) {
      // Fails now rather than at the first connection.
      contexts.client();
    }
    return new Loaded(
        files,
        contexts,
        validity(files.own(), files.asClient()),
        LoadedCertificate.of(options, own, files));
  }

  private Validity validity(Identity identity, Identity asClient) {
    Path asClientFile = options.asClient().orElse(own).certificate();
    return Validity.of(own.certificate(), identity.chain())
        .orShorter(Validity.of(asClientFile, asClient.chain()));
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
    if (!audience.peers()) {
      files.add(own.certificate().resolveSibling(CLIENT_PORT_CA));
    }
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
