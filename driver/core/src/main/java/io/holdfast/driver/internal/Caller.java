package io.holdfast.driver.internal;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.api.etcdserverpb.AuthenticateResponse;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.internal.failover.CallKind;
import io.holdfast.driver.internal.failover.FailoverPolicy;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.thread.DriverThreads;
import io.holdfast.driver.shared.internal.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends requests: counts them, gives them a deadline and a token, and fails them all when the
 * connection closes. How one request is tried and tried again is {@link UnaryCall}'s business.
 */
final class Caller {

  private static final System.Logger LOG = System.getLogger(Caller.class.getName());
  private static final long TOKEN_FILE_AGE_NANOS_MAX = Duration.ofSeconds(10).toNanos();

  static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  static final Metadata.Key<String> OVERRIDE_SCHEMA =
      Metadata.Key.of("holdfast-override-schema", Metadata.ASCII_STRING_MARSHALLER);
  static final Metadata.Key<String> EMERGENCY =
      Metadata.Key.of("holdfast-emergency", Metadata.ASCII_STRING_MARSHALLER);
  static final Metadata.Key<byte[]> MESSAGE =
      Metadata.Key.of("holdfast-message-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private static final Metadata.Key<String> NOTE =
      Metadata.Key.of("holdfast-note", Metadata.ASCII_STRING_MARSHALLER);
  private static final Pattern NOTE_ESCAPE = Pattern.compile("\\\\u(\\p{XDigit}{4})");

  private final AtomicReference<String> lastNote = new AtomicReference<>();
  private final Settings settings;
  private final EndpointPool endpoints;
  private final DriverThreads threads;
  private final PasswordSource passwords;
  private final MemberProbes probes;
  private final Set<UnaryCall<?, ?>> inFlight = ConcurrentHashMap.newKeySet();
  private final AtomicInteger inFlightCount = new AtomicInteger();
  private volatile boolean closed;
  private final AtomicBoolean warned = new AtomicBoolean();
  private CompletableFuture<Optional<String>> token;
  private long tokenReadNanos;

  Caller(Settings settings, EndpointPool endpoints, DriverThreads threads) {
    this.settings = settings;
    this.endpoints = endpoints;
    this.threads = threads;
    this.passwords = new PasswordSource(settings, threads);
    this.probes = new MemberProbes(this, endpoints.policy());
  }

  FailoverPolicy<Endpoint> policy() {
    return endpoints.policy();
  }

  MemberProbes probes() {
    return probes;
  }

  Settings settings() {
    return settings;
  }

  EndpointPool endpoints() {
    return endpoints;
  }

  DriverThreads threads() {
    return threads;
  }

  boolean isClosed() {
    return closed;
  }

  /** Sends a request; the answer completes exceptionally only with {@link HoldfastException}. */
  <Q, A> CompletableFuture<A> call(
      MethodDescriptor<Q, A> method, List<Q> messages, CallKind kind, Duration timeout) {
    if (inFlightCount.incrementAndGet() > settings.inFlightMax()) {
      inFlightCount.decrementAndGet();
      return CompletableFuture.failedFuture(
          new HoldfastException(
              ErrorState.TOO_MANY_REQUESTS,
              settings.inFlightMax()
                  + " requests are already in flight; reduce concurrency or raise inFlightMax"));
    }
    CompletableFuture<A> answer =
        start(new UnaryCall<>(this, method, messages, kind, timeout, settings.authenticates()));
    answer.whenComplete((done, failure) -> inFlightCount.decrementAndGet());
    return answer;
  }

  /** Not counted: signing in is no request of the application's. */
  private <Q, A> CompletableFuture<A> start(UnaryCall<Q, A> call) {
    if (closed) {
      return CompletableFuture.failedFuture(connectionClosed());
    }
    inFlight.add(call);
    call.result().whenComplete((answer, failure) -> inFlight.remove(call));
    call.start();
    if (closed) {
      call.abort(connectionClosed());
    }
    return call.result();
  }

  /**
   * The token to send, fetched when it is first needed; empty when no user is given, or when the
   * store has its users switched off.
   */
  CompletableFuture<Optional<String>> token() {
    if (!settings.authenticates()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    CompletableFuture<Void> unlocked = new CompletableFuture<>();
    CompletableFuture<Optional<String>> present;
    synchronized (this) {
      if (token == null || token.isCompletedExceptionally()) {
        token = unlocked.thenCompose(nothing -> authenticate());
        tokenReadNanos = System.nanoTime();
      } else if (settings.user().isEmpty()
          && System.nanoTime() - tokenReadNanos > TOKEN_FILE_AGE_NANOS_MAX) {
        tokenReadNanos = System.nanoTime();
        rereadTokenFile(token);
      }
      present = token;
    }
    // Sending takes the transport's lock, under which the transport calls forgetToken.
    unlocked.complete(null);
    return present;
  }

  /**
   * Whether a request has timed out behind a connection or a sign-in that is still in progress. A
   * retry then sends nothing, and needs no backoff.
   */
  boolean isStillWaitingAfter(HoldfastException failure) {
    boolean late =
        failure.reason() == ErrorReason.SLOW_RESPONSE
            || failure.errorState() == ErrorState.TIMED_OUT;
    return late
        && policy().isPatient()
        && (policy().isConnecting(System.nanoTime()) || isSigningIn());
  }

  private synchronized boolean isSigningIn() {
    return token != null && !token.isDone();
  }

  /** No request waits for this, and the previous token stays in use if the file is unusable. */
  private void rereadTokenFile(CompletableFuture<Optional<String>> previous) {
    authenticate()
        .whenComplete(
            (read, failure) -> {
              if (failure == null) {
                replaceToken(previous, read);
              } else if (!closed) {
                LOG.log(
                    System.Logger.Level.WARNING,
                    Failures.cause(failure).getMessage() + "; the previous token stays in use");
              }
            });
  }

  private synchronized void replaceToken(
      CompletableFuture<Optional<String>> previous, Optional<String> read) {
    if (previous.equals(token)) {
      token = CompletableFuture.completedFuture(read);
    }
  }

  CredentialSecrets secrets() {
    return new CredentialSecrets(settings, passwords);
  }

  private CompletableFuture<Optional<String>> authenticate() {
    if (settings.user().isEmpty()) {
      return passwords.password().thenApply(Optional::of);
    }
    return passwords
        .password()
        .thenCompose(
            first ->
                authenticate(first)
                    .handle((token, refused) -> again(first, token, refused))
                    .thenCompose(Function.identity()));
  }

  /** A password may have a second reading, or have been changed since it was read. */
  private CompletableFuture<Optional<String>> again(
      String refusedPassword, Optional<String> token, Throwable refused) {
    if (refused == null) {
      return CompletableFuture.completedFuture(token);
    }
    Throwable cause = Failures.cause(refused);
    boolean wrongPassword =
        cause instanceof HoldfastException known
            && known.errorState() == ErrorState.INVALID_AUTHORISATION;
    if (!wrongPassword) {
      return CompletableFuture.failedFuture(refused);
    }
    return passwords
        .after(refusedPassword)
        .thenCompose(
            second ->
                second.equals(refusedPassword)
                    ? CompletableFuture.failedFuture(refused)
                    : authenticate(second));
  }

  private CompletableFuture<Optional<String>> authenticate(String password) {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder()
            .setName(settings.user().orElseThrow())
            .setPassword(password)
            .build();
    UnaryCall<AuthenticateRequest, AuthenticateResponse> call =
        new UnaryCall<>(
            this,
            AuthGrpc.getAuthenticateMethod(),
            List.of(request),
            // A member checks one password at a time, and a whole fleet may be starting.
            CallKind.QUEUED,
            settings.requestTimeout(),
            false);
    return start(call)
        .thenApply(answer -> Optional.of(answer.getToken()))
        .exceptionallyCompose(
            refused ->
                call.failure() == Failure.USERS_OFF
                    ? withoutUser()
                    : CompletableFuture.failedFuture(refused));
  }

  /**
   * Logs what the store could not check a write against, unless the previous note said the same.
   */
  void logNote(Metadata headers) {
    String note = headers.get(NOTE);
    if (note != null && !note.equals(lastNote.getAndSet(note))) {
      // The notes of a write have no subject; any other is a whole sentence.
      boolean ofWrite = note.startsWith("accepted") || note.startsWith("not checked");
      String text = NOTE_ESCAPE.matcher(note).replaceAll(Caller::unescaped);
      System.getLogger("io.holdfast.driver.notes")
          .log(System.Logger.Level.WARNING, ofWrite ? "the write was " + text : text);
    }
  }

  /** Decodes one escape of a note. That of a control character is kept, as the note is logged. */
  private static String unescaped(MatchResult escape) {
    char decoded = (char) Integer.parseInt(escape.group(1), 16);
    return Matcher.quoteReplacement(
        Character.isISOControl(decoded) ? escape.group() : String.valueOf(decoded));
  }

  private CompletableFuture<Optional<String>> withoutUser() {
    if (warned.compareAndSet(false, true)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "authentication is disabled at "
              + String.join(", ", endpoints.names())
              + "; continuing without authenticating as "
              + settings.user().orElseThrow());
    }
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /** Forgets a token that the server refused, or the lack of one, unless it was renewed already. */
  synchronized void forgetToken(Optional<String> refused) {
    if (token != null && !token.isCompletedExceptionally() && refused.equals(token.getNow(null))) {
      token = null;
    }
  }

  /**
   * Forgets the token after a timeout. A wiped or restored etcd does not refuse a token of its
   * predecessor: it waits until it has reached the Raft index in it.
   */
  synchronized void doubtToken() {
    if (token != null && token.isDone()) {
      token = null;
    }
  }

  static HoldfastException connectionClosed() {
    return new HoldfastException(ErrorState.CONNECTION_CLOSED, "the connection is closed");
  }

  /** The failure of a stream or request at one endpoint. */
  static HoldfastException failure(Status status, String endpoint) {
    return Errors.of(status, List.of(endpoint), false);
  }

  /** Fails every request in flight and refuses further ones. */
  void close() {
    closed = true;
    passwords.close();
    for (UnaryCall<?, ?> call : inFlight) {
      call.abort(connectionClosed());
    }
  }
}
