package io.holdfast.server.member.duty;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.auth.Role;
import io.holdfast.server.auth.User;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.logging.WaitLog;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.usecase.UseCases;
import io.holdfast.server.service.AuthService;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Creates root and enables authentication for {@code --initial-root-password-file}; see ADR 85.
 *
 * <p>The leader derives each step from the replicated state, so its successor continues after a
 * crash. The steps are anonymous: one that arrives after authentication is enabled has no effect.
 */
public final class SecureBootstrap implements Duty {
  private static final System.Logger LOGGER = System.getLogger(SecureBootstrap.class.getName());
  private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long QUIET_NANOS = Duration.ofSeconds(10).toNanos();

  private final Replica replica;
  private final UseCases useCases;
  private final BootstrapOptions options;
  private final long startNanos;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private final WaitLog waiting =
      new WaitLog(LOGGER, "not accepting clients until authentication is enabled: ");

  private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);
  private volatile long nextNanos;
  private volatile String obstacle = "the bootstrap is running";

  /** What a feature does before authentication is enabled. It must be safe to repeat. */
  public interface Preparation {
    CompletionStage<?> run(Caller caller);
  }

  SecureBootstrap(Replica replica, UseCases useCases) {
    this.replica = replica;
    this.useCases = useCases;
    this.options = BootstrapOptions.of(replica.context().config());
    this.startNanos = replica.context().nanoTime();
    this.nextNanos = startNanos;
    if (!options.requiresAuthentication() || useCases.auth().isEnabled()) {
      done.complete(null);
    }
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
    if (done.isDone() || useCases.auth().isEnabled()) {
      done.complete(null);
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
      attempt = secure().exceptionally(this::retryLater).toCompletableFuture();
    }
  }

  private Void retryLater(Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    obstacle =
        cause instanceof StoreException refusal && refusal.error() == EtcdError.UPGRADE_ALL_MEMBERS
            ? "all members must be running; " + refusal.detail().orElse("")
            : String.valueOf(cause.getMessage());
    nextNanos = replica.context().nanoTime() + RETRY_NANOS;
    return null;
  }

  private CompletionStage<Void> secure() {
    Caller caller =
        Caller.ANONYMOUS.from(
            new Origin("", "Bootstrap", replica.context().environment().wallMillis()));
    AuthService auth = useCases.auth();
    CompletionStage<?> steps = replica.commands().gate().confirm();
    for (Preparation preparation : useCases.extensions().all(Preparation.class)) {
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

  /** Keeps the step off the Raft loop, which completes the previous one. */
  private CompletionStage<?> then(CompletionStage<?> previous, Supplier<CompletionStage<?>> step) {
    return previous.thenComposeAsync(result -> step.get(), replica.timer());
  }
}
