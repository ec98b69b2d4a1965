package io.holdfast.server.member.duty;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.auth.Role;
import io.holdfast.server.auth.User;
import io.holdfast.server.error.Causes;
import io.holdfast.server.logging.WaitLog;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.opening.RestoredMarker;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.usecase.UseCases;
import io.holdfast.server.service.AuthService;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Creates the user root and enables authentication for {@code --initial-root-password-file}; see
 * ADR 94.
 *
 * <p>The leader reads from the replicated state what remains to be done, so a new leader continues
 * after a crash. The commands are proposed anonymously. A delayed one that is applied after
 * authentication is enabled therefore has no effect.
 *
 * <p>A restored backup may have authentication enabled already. The members then accept no clients
 * until each missing {@link Preparation}, such as enabling encryption, has run.
 */
public final class SecureBootstrap implements Duty {
  private static final System.Logger LOGGER = System.getLogger(SecureBootstrap.class.getName());
  private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long QUIET_NANOS = Duration.ofSeconds(10).toNanos();

  private final Replica replica;
  private final UseCases useCases;
  private final BootstrapOptions options;
  private final RestoredMarker marker;
  private final boolean isRestored;
  private final long startNanos;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private final WaitLog waiting;

  private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);
  private volatile long nextNanos;
  private volatile String obstacle = "the bootstrap is running";

  /**
   * Setup that a feature runs before authentication is enabled, such as enabling encryption. It
   * must be safe to repeat.
   */
  public interface Preparation {
    CompletionStage<?> run(Caller caller);

    /**
     * Whether this must still run on data restored from a backup that already has authentication
     * enabled.
     */
    default boolean isMissing() {
      return false;
    }
  }

  SecureBootstrap(Replica replica, UseCases useCases) {
    this.replica = replica;
    this.useCases = useCases;
    this.options = BootstrapOptions.of(replica.context().config());
    this.startNanos = replica.context().nanoTime();
    this.nextNanos = startNanos;
    this.marker =
        new RestoredMarker(replica.context().environment().disk(), replica.context().config());
    this.isRestored = marker.exists();
    this.waiting =
        new WaitLog(
            LOGGER,
            "not accepting clients until "
                + (useCases.auth().isEnabled() ? "encryption" : "authentication")
                + " is enabled: ");
    if (!options.requiresAuthentication() || isSecured()) {
      finish();
    }
  }

  private boolean isSecured() {
    return useCases.auth().isEnabled()
        && !(isRestored && preparations().stream().anyMatch(Preparation::isMissing));
  }

  private List<Preparation> preparations() {
    return useCases.extensions().all(Preparation.class);
  }

  private void finish() {
    if (isRestored) {
      marker.delete();
    }
    done.complete(null);
  }

  /**
   * Whether this member's data was restored from a backup, and the authentication or encryption
   * that the bootstrap flags require is not enabled yet.
   */
  public boolean isSecuringRestore() {
    return isRestored && !done.isDone();
  }

  /** Completes when this member may accept clients. */
  public CompletableFuture<Void> done() {
    return done.copy();
  }

  @Override
  public String name() {
    return "bootstrap";
  }

  @Override
  public Duration period() {
    return TICK;
  }

  @Override
  public void run(long nowNanos) {
    if (done.isDone()) {
      return;
    }
    if (isSecured()) {
      finish();
      return;
    }
    boolean leads = replica.context().node().status().isLeader();
    if (nowNanos - startNanos > QUIET_NANOS) {
      waiting.log(
          leads
              ? obstacle
              : "start all members with --initial-root-password-file, and see the leader's log",
          nowNanos);
    }
    if (leads && attempt.isDone() && nowNanos - nextNanos >= 0) {
      CompletionStage<Void> steps = useCases.auth().isEnabled() ? secureRestored() : secure();
      attempt = steps.exceptionally(this::retryLater).toCompletableFuture();
    }
  }

  private Void retryLater(Throwable failure) {
    obstacle = String.valueOf(Causes.unwrap(failure).getMessage());
    nextNanos = replica.context().nanoTime() + RETRY_NANOS;
    return null;
  }

  private CompletionStage<Void> secureRestored() {
    CompletionStage<?> steps = replica.commands().gate().confirm();
    for (Preparation preparation : preparations()) {
      steps =
          then(
              steps,
              () ->
                  preparation.isMissing()
                      ? preparation.run(Caller.CLUSTER)
                      : CompletableFuture.completedStage(null));
    }
    return steps.thenApply(result -> null);
  }

  private CompletionStage<Void> secure() {
    Caller caller =
        Caller.ANONYMOUS.from(
            new Origin("", "Bootstrap", replica.context().environment().wallMillis()));
    AuthService auth = useCases.auth();
    CompletionStage<?> steps = replica.commands().gate().confirm();
    for (Preparation preparation : preparations()) {
      steps = then(steps, () -> preparation.run(caller));
    }
    steps =
        then(
            steps,
            () ->
                auth.isUser(User.ROOT)
                    ? CompletableFuture.completedStage(null)
                    : auth.userAdd(caller, User.ROOT, options.rootPassword().orElseThrow(), false));
    steps = then(steps, () -> auth.userGrantRole(caller, User.ROOT, Role.ROOT));
    return then(steps, () -> auth.enable(caller))
        .thenRun(() -> LOGGER.log(System.Logger.Level.INFO, "enabled authentication"));
  }

  /**
   * Runs {@code step} after {@code previous}, on the timer thread. It would otherwise run on the
   * Raft loop, which completes {@code previous}.
   */
  private CompletionStage<?> then(CompletionStage<?> previous, Supplier<CompletionStage<?>> step) {
    return previous.thenComposeAsync(result -> step.get(), replica.timer());
  }
}
