package io.holdfast.server.webhook;

import io.holdfast.server.input.WebhookProgress;
import io.holdfast.server.input.WebhookProgress.Failures;
import io.holdfast.server.input.WebhookProgress.Retry;
import io.holdfast.server.webhook.Failure.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleSupplier;

/**
 * Decides when the messages of one webhook are sent or retried, and when they are dropped. It does
 * no I/O, and its caller supplies the wall-clock time.
 */
final class Schedule {
  static final int WAITING_MAX = 100;

  /**
   * The maximum number of attempts per message. The delays between them add up to more than three
   * days.
   */
  static final int ATTEMPTS_MAX = 13;

  private static final long DELAY_MILLIS_MIN = 5_000;
  private static final long DELAY_MILLIS_MAX = Duration.ofDays(1).toMillis();
  private static final long PAUSE_MILLIS_MAX = Duration.ofMinutes(5).toMillis();
  private static final long RECONNECT_MILLIS_MIN = 1_000;
  private static final long RECONNECT_MILLIS_MAX = 30_000;
  private static final long HELD_MILLIS_MAX = Duration.ofDays(3).toMillis();
  private static final double JITTER = 0.1;

  /**
   * How many deliveries must fail in a row before a message is dropped for its age. This ensures
   * that messages that became old during a long shutdown, or come from a backup, are still tried.
   */
  private static final int FAILURES_BEFORE_EXPIRY = 100;

  private final DoubleSupplier random;
  private final List<Retry> waiting;
  private long revision;
  private String subject;
  private String error;
  private long sinceMillis;
  private long pausedUntilMillis;
  private boolean disabled;
  private long dropped;
  private String cause;

  /**
   * The time before which nothing is sent after a failure. It is not stored, so that an unreachable
   * receiver causes no writes.
   */
  private long notBeforeMillis;

  private int failuresInARow;

  /** Continues from stored progress. {@code random} must return numbers between 0 and 1. */
  Schedule(WebhookProgress stored, DoubleSupplier random) {
    this.random = random;
    revision = stored.revision();
    subject = stored.subject();
    error = stored.error();
    sinceMillis = stored.since().toEpochMilli();
    waiting = new ArrayList<>(stored.failures().waiting());
    pausedUntilMillis = stored.failures().pausedUntilMillis();
    disabled = stored.failures().disabled();
    dropped = stored.failures().dropped();
    cause = stored.failures().cause();
  }

  WebhookProgress progress() {
    return new WebhookProgress(
        revision,
        subject,
        error,
        Instant.ofEpochMilli(sinceMillis),
        new Failures(
            List.copyOf(waiting),
            pausedUntilMillis,
            disabled,
            dropped,
            waiting.isEmpty() && dropped == 0 ? "" : cause));
  }

  /** Enables the webhook and makes all retries due. Called when its definition is written again. */
  void resume() {
    disabled = false;
    pausedUntilMillis = 0;
    dropped = 0;
    waiting.replaceAll(
        one -> new Retry(one.revision(), one.digest(), one.attempts(), one.firstMillis(), 0));
  }

  boolean mayAttempt(long now) {
    return !disabled && now >= pausedUntilMillis && now >= notBeforeMillis;
  }

  /** Returns the oldest message whose retry is due. */
  Optional<Retry> due(long now) {
    return waiting.stream().filter(one -> one.dueMillis() <= now).findFirst();
  }

  /**
   * Advances the delivery position to the message with this revision and subject, the text that
   * orders the messages of one revision. All messages up to it are delivered, skipped or queued for
   * a retry.
   */
  void pass(long passedRevision, String passedSubject) {
    revision = passedRevision;
    subject = passedSubject;
  }

  /** Ends the retries of a message that was accepted, or is no longer wanted. */
  void remove(Retry retry) {
    waiting.remove(retry);
  }

  void drop(Retry retry) {
    remove(retry);
    dropped++;
  }

  void accepted(long now) {
    sinceMillis = error.isEmpty() ? sinceMillis : now;
    error = "";
    failuresInARow = 0;
    pausedUntilMillis = 0;
    notBeforeMillis = 0;
  }

  /** Clears the failure state if there is no message to send or retry. */
  void foundNoMessage(long now) {
    if (waiting.isEmpty()) {
      accepted(now);
    }
  }

  void retryFailed(Retry retry, Failure failure, long now) {
    failed(failure, now);
    if (failure.kind() == Kind.GONE) {
      return;
    }
    int attempts = retry.attempts() + 1;
    if (attempts >= ATTEMPTS_MAX) {
      drop(retry);
    } else {
      long due = now + delay(attempts, failure);
      waiting.set(
          waiting.indexOf(retry),
          new Retry(retry.revision(), retry.digest(), attempts, retry.firstMillis(), due));
    }
  }

  /**
   * Handles a failed delivery of the next new message. Returns true if later messages may follow,
   * because this one is now queued for a retry or dropped. Otherwise it is sent again after a
   * pause.
   */
  boolean nextFailed(Message.Reference message, Failure failure, long now) {
    failed(failure, now);
    if (failure.kind() == Kind.GONE) {
      return false;
    }
    if (failure.kind() != Kind.UNREACHABLE && makeRoom(failure)) {
      waiting.add(new Retry(message.revision(), message.digest(), 1, now, now + delay(1, failure)));
      return true;
    }
    if (failuresInARow >= FAILURES_BEFORE_EXPIRY
        && now - Math.max(sinceMillis, message.timeMillis()) > HELD_MILLIS_MAX) {
      dropped++;
      notBeforeMillis = 0;
      return true;
    }
    if (failure.kind() != Kind.UNREACHABLE) {
      notBeforeMillis = now + pause(failure);
    }
    return false;
  }

  /**
   * Records a failed delivery, and pauses or disables the webhook if the kind of failure requires
   * it.
   *
   * @param now the current time in milliseconds
   */
  void failed(Failure failure, long now) {
    sinceMillis = error.isEmpty() ? now : sinceMillis;
    error = failure.cause();
    cause = failure.cause();
    failuresInARow++;
    disabled = failure.kind() == Kind.GONE;
    if (failure.kind() == Kind.UNREACHABLE) {
      notBeforeMillis =
          now + backoff(RECONNECT_MILLIS_MIN, 2, failuresInARow, RECONNECT_MILLIS_MAX);
    } else if (failure.kind() == Kind.OVERLOADED) {
      pausedUntilMillis = now + pause(failure);
    }
  }

  /**
   * Drops the oldest retry if the retry queue is full, and returns whether there is room. Nothing
   * is dropped if the receiver fails for every message, because an outage must not lose messages.
   */
  private boolean makeRoom(Failure failure) {
    if (waiting.size() >= WAITING_MAX
        && (failure.kind() == Kind.REFUSED || sinceMillis > waiting.get(0).firstMillis())) {
      drop(waiting.get(0));
    }
    return waiting.size() < WAITING_MAX;
  }

  private long pause(Failure failure) {
    return Math.max(
        failure.retryAfter().toMillis(),
        backoff(DELAY_MILLIS_MIN, 2, failuresInARow, PAUSE_MILLIS_MAX));
  }

  private long delay(int attempts, Failure failure) {
    long millis = backoff(DELAY_MILLIS_MIN, 3, attempts, DELAY_MILLIS_MAX);
    return Math.max(
        failure.retryAfter().toMillis(),
        millis - Math.round(millis * JITTER * random.getAsDouble()));
  }

  private static long backoff(long first, int factor, int failures, long max) {
    return Math.round(Math.min((double) max, first * Math.pow(factor, failures - 1)));
  }
}
