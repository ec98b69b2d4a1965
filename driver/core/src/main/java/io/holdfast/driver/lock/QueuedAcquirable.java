package io.holdfast.driver.lock;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Implements the blocking, timed and asynchronous ways to acquire a lock or a semaphore. */
abstract class QueuedAcquirable implements ThreadLock.Ownable {
  private final LeasedLocks locks;
  private final LockQueue line;

  QueuedAcquirable(LeasedLocks locks, LockQueue line) {
    this.locks = locks;
    this.line = line;
  }

  @Override
  public LockQueue line() {
    return line;
  }

  @Override
  public Hold acquire() throws InterruptedException {
    CompletableFuture<Hold> claim = claimInterruptibly(true).result();
    try {
      return claim.get();
    } catch (ExecutionException failed) {
      throw Failures.thrown(failed.getCause());
    } catch (InterruptedException interrupted) {
      leave(claim);
      throw interrupted;
    }
  }

  @Override
  public Hold acquireUninterruptibly() {
    Threads.checkMayBlock(locks.connection());
    try {
      return locks.claim(line, true).result().join();
    } catch (CompletionException failed) {
      throw Failures.thrown(failed);
    }
  }

  @Override
  public Optional<Hold> tryAcquire() {
    Threads.checkMayBlock(locks.connection());
    CompletableFuture<Hold> claim = locks.claim(line, false).result();
    try {
      return Optional.ofNullable(claim.get());
    } catch (ExecutionException failed) {
      throw Failures.thrown(failed.getCause());
    } catch (InterruptedException interrupted) {
      leave(claim);
      Thread.currentThread().interrupt();
      throw new HoldfastException(
          ErrorState.TIMED_OUT, "interrupted while acquiring the " + line.title());
    }
  }

  @Override
  public Optional<Hold> tryAcquire(Duration timeout) throws InterruptedException {
    boolean patient = !timeout.isNegative() && !timeout.isZero();
    Acquisition acquisition = claimInterruptibly(patient);
    CompletableFuture<Hold> claim = acquisition.result();
    try {
      return Optional.ofNullable(
          patient ? Threads.awaitAttempt(claim, acquisition.attempted(), timeout) : claim.get());
    } catch (TimeoutException late) {
      leave(claim);
      return Optional.empty();
    } catch (ExecutionException failed) {
      throw Failures.thrown(failed.getCause());
    } catch (InterruptedException interrupted) {
      leave(claim);
      throw interrupted;
    }
  }

  @Override
  public CompletionStage<Hold> acquireAsync() {
    return locks.claim(line, true).result();
  }

  private Acquisition claimInterruptibly(boolean patient) throws InterruptedException {
    Threads.checkMayBlock(locks.connection());
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return locks.claim(line, patient);
  }

  /** Cancels an abandoned acquisition, and releases the hold if it has already succeeded. */
  static void leave(CompletableFuture<Hold> claim) {
    if (!claim.cancel(false)) {
      claim.thenAccept(hold -> Optional.ofNullable(hold).ifPresent(Hold::releaseAsync));
    }
  }
}
