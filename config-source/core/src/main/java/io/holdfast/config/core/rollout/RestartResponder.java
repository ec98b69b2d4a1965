package io.holdfast.config.core.rollout;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.settings.RestartSettings;
import io.holdfast.formats.rollout.RestartConsent;
import io.holdfast.formats.rollout.RestartRequest;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Answers the leader's {@link RestartRequest}s, each on a thread of its own. Thread-safe. */
final class RestartResponder {
  private static final System.Logger LOG = Loggers.named("internal.rollout.RestartResponder");

  /**
   * The one responder that answers the leader's restart requests for this JVM. A JVM can have
   * several responders, each with its own status report, but the leader must count the process only
   * once.
   */
  private static final AtomicReference<RestartResponder> OWNER = new AtomicReference<>();

  private final RestartConsent consent = new RestartConsent();
  private final ReadinessProbe probe;
  private final Runnable onAnswer;
  private final Consumer<String> exit;

  /**
   * Counts restart requests and reconnects, so that the result of a readiness check is dropped if
   * either has happened since it began. Guarded by this.
   */
  private long events;

  /**
   * Creates a responder to the leader's restart requests. No lock is held during either callback.
   *
   * @param onAnswer called after a request that does not end the process, to report the answer
   * @param exit ends the process; it receives the name of the rollout that has asked for that
   */
  RestartResponder(ReadinessProbe probe, Runnable onAnswer, Consumer<String> exit) {
    this.probe = probe;
    this.onAnswer = onAnswer;
    this.exit = exit;
  }

  /** Returns whether the process may exit for a restart, and logs the reason if not. */
  static boolean isAllowed(RestartSettings settings) {
    Optional<String> refusal = settings.refusal();
    refusal.ifPresent(
        reason ->
            LOG.log(
                Level.WARNING,
                "holdfast.config.restart=exit is refused, because {0}; no rollout will end this process",
                reason));
    return refusal.isEmpty();
  }

  /**
   * Returns the latest answer to the leader's restart requests, for the status report. Empty if
   * another responder in this JVM answers for the process.
   */
  Optional<RestartConsent.Answer> offer() {
    OWNER.compareAndSet(null, this);
    return equals(OWNER.get()) ? Optional.of(consent.answer()) : Optional.empty();
  }

  synchronized void received(RestartRequest request) {
    long event = ++events;
    long arrivedMillis = nowMillis();
    probe.thread(() -> respond(request, event, arrivedMillis), "holdfast-config-restart").start();
  }

  /**
   * Withdraws this instance's consent to a restart, by invalidating the token that the leader's
   * exit request must carry. Called after the watch for such requests was interrupted, because the
   * next request may be old, or come from a restored store.
   */
  synchronized void withdraw() {
    events++;
    consent.withdraw();
  }

  void close() {
    withdraw();
    OWNER.compareAndSet(this, null);
  }

  private void respond(RestartRequest request, long event, long arrivedMillis) {
    boolean ready = (request.isExit() && consent.answer().ready()) || isReady();
    boolean exits = false;
    synchronized (this) {
      if (event == events && request.isExit()) {
        exits = consent.accepts(request, ready, nowMillis());
      } else if (event == events) {
        consent.checked(request, ready, UUID.randomUUID().getLeastSignificantBits(), arrivedMillis);
      }
    }
    if (exits) {
      exit.accept(request.name());
    } else {
      onAnswer.run();
    }
  }

  private boolean isReady() {
    try {
      if (!probe.hasStarted()) {
        return false;
      }
      Optional<String> problem =
          probe.run().values().stream().flatMap(Optional::stream).findFirst();
      problem.ifPresent(
          text ->
              LOG.log(
                  Level.INFO, "a rollout with restarts finds this instance not ready: {0}", text));
      return problem.isEmpty();
    } catch (InterruptedException byContainer) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
