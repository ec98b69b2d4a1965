package io.holdfast.driver.internal;

import io.holdfast.api.internal.SecretFile;
import io.holdfast.driver.CredentialsProvider;
import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.internal.credential.PemFile;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.thread.DriverThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Provides the password from a connection property, a file or the application's {@link
 * CredentialsProvider}. If no user is configured, it provides the token in {@code tokenFile}
 * instead.
 *
 * <p>A file or a provider may return a different password each time. Both are read on a separate
 * thread that may block. That thread is interrupted when no caller waits for it any more.
 */
final class PasswordSource {
  private final Settings settings;
  private final DriverThreads threads;

  /**
   * The value of the password property. If it came from MicroProfile Config, this is whichever form
   * is being tried: with expressions expanded, or as written.
   */
  private volatile Optional<String> given;

  // Null unless the application provides the password.
  private final CredentialsProvider provider;
  private volatile Optional<String> provided = Optional.empty();
  private Thread asking;
  private boolean closed;

  PasswordSource(Settings settings, DriverThreads threads) {
    this.settings = settings;
    this.threads = threads;
    this.given = settings.passwords().stream().findFirst();
    this.provider = settings.credentialsProvider().map(CredentialsProviders::find).orElse(null);
  }

  /**
   * Returns the password to try next, after the store has rejected the given one. If the settings
   * have another candidate, this source switches to it; otherwise it returns its current password.
   */
  CompletableFuture<String> after(String refused) {
    settings.passwords().stream()
        .filter(other -> !other.equals(refused))
        .findFirst()
        .ifPresent(other -> given = Optional.of(other));
    return password();
  }

  /** Returns the current password. */
  CompletableFuture<String> password() {
    if (given.isPresent()) {
      return CompletableFuture.completedFuture(given.get());
    }
    CompletableFuture<String> answer = new CompletableFuture<>();
    Thread thread = new Thread(() -> ask(answer), "holdfast-credentials");
    thread.setDaemon(true);
    thread.setContextClassLoader(PasswordSource.class.getClassLoader());
    synchronized (this) {
      if (closed) {
        return CompletableFuture.failedFuture(Caller.connectionClosed());
      }
      asking = thread;
      // Start the thread while holding the lock: an interrupt before its start would be lost.
      thread.start();
    }
    guard(thread, answer);
    return answer;
  }

  /**
   * Returns the candidates for the user's password, and may block. A provider is asked only if it
   * has not answered yet, because each call may be a request to a vault.
   */
  List<String> current() throws IOException {
    if (given.isPresent()) {
      return settings.passwords();
    }
    try {
      return List.of(provider == null ? readFile() : provided.orElseGet(() -> password().join()));
    } catch (CompletionException failed) {
      throw new IOException(failed.getCause().getMessage(), failed);
    }
  }

  private void ask(CompletableFuture<String> answer) {
    try {
      String password =
          provider == null ? readFile() : provider.password(settings.user().orElseThrow());
      if (password == null) {
        throw refusal("returned no password", null);
      }
      provided = Optional.of(password);
      answer.complete(password);
    } catch (HoldfastException known) {
      answer.completeExceptionally(known);
    } catch (IOException unreadable) {
      answer.completeExceptionally(
          provider == null
              ? refusal("cannot be read: " + PemFile.reason(unreadable), unreadable)
              : refusal("failed", unreadable));
    } catch (Exception | Error thrown) {
      // Leave out the exception's message, which might contain a secret. It is still visible in the
      // cause.
      answer.completeExceptionally(refusal("failed", thrown));
    }
  }

  private DriverProperty fileProperty() {
    return settings.user().isPresent() ? DriverProperty.PASSWORD_FILE : DriverProperty.TOKEN_FILE;
  }

  private String readFile() throws IOException {
    Path file = settings.file(fileProperty()).orElseThrow();
    return settings.user().isPresent() ? SecretFile.password(file) : SecretFile.token(file);
  }

  private void guard(Thread thread, CompletableFuture<String> answer) {
    long timeoutNanos = settings.requestTimeout().toNanos();
    Runnable giveUp =
        () -> {
          if (answer.completeExceptionally(refusal(ErrorReason.SLOW_RESPONSE, "timed out", null))) {
            thread.interrupt();
          }
        };
    try {
      Future<?> timer = threads.timer().schedule(giveUp, timeoutNanos, TimeUnit.NANOSECONDS);
      answer.whenComplete((password, failure) -> timer.cancel(false));
    } catch (RejectedExecutionException over) {
      giveUp.run();
    }
  }

  private HoldfastException refusal(String what, Throwable cause) {
    return refusal(ErrorReason.OTHER, what, cause);
  }

  private HoldfastException refusal(ErrorReason reason, String what, Throwable cause) {
    String source =
        provider == null
            ? "the file of " + fileProperty().propertyName()
            : "the credentials provider " + settings.credentialsProvider().orElseThrow();
    String message = "cannot authenticate: " + source + " " + what;
    return new HoldfastException(
        ErrorState.INVALID_AUTHORISATION, reason, message, message, "", List.of(), 0, false, cause);
  }

  /** Interrupts a password lookup that is still in progress. */
  synchronized void close() {
    closed = true;
    if (asking != null) {
      asking.interrupt();
    }
  }
}
