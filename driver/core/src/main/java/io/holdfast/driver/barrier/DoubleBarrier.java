package io.holdfast.driver.barrier;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Lease;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.Threads;
import io.holdfast.driver.shared.internal.TimeToLive;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Lets a fixed number of participants start and finish together. Immutable and thread-safe. Each
 * participant, in any process, calls {@link #enter} and then {@link Stay#leave}.
 *
 * <p>A participant holds its slot with a lease. If it dies, the slot is freed when the lease
 * expires, and the others stop waiting for it:
 *
 * <ul>
 *   <li>Participants that wait to enter keep waiting, and another one may take the slot. If they
 *       time out, the exception reports how many are missing.
 *   <li>For participants that have entered or wait to leave, it counts as having left, and {@link
 *       Stay#leave} returns false.
 * </ul>
 */
public final class DoubleBarrier {
  private final Connection connection;
  private final String name;
  private final int participants;
  private final Duration ttl;

  private DoubleBarrier(Connection connection, String name, int participants, Duration ttl) {
    this.connection = connection;
    this.name = name;
    this.participants = participants;
    this.ttl = ttl;
  }

  /** Returns the barrier with this name and size, with leases of {@link Lease#DEFAULT_TTL}. */
  public static DoubleBarrier of(Connection connection, String name, int participants) {
    Objects.requireNonNull(connection, "connection");
    if (name.isEmpty() || participants < 1) {
      throw HoldfastException.invalidArgument(
          "a double barrier needs a name and at least 1 participant, not \""
              + name
              + "\" and "
              + participants);
    }
    return new DoubleBarrier(connection, name, participants, Lease.DEFAULT_TTL);
  }

  /**
   * Returns the same barrier with a different lease TTL for participants that enter through it.
   *
   * @param ttl how long the others wait for a dead participant; at least one second
   */
  public DoubleBarrier withTtl(Duration ttl) {
    return new DoubleBarrier(connection, name, participants, TimeToLive.checked(ttl));
  }

  /**
   * Takes a slot and waits until all slots are taken.
   *
   * @throws TimeoutException if too few participants arrive in time; the slot is released
   * @throws InterruptedException if the thread is interrupted; the slot is released
   * @throws HoldfastException with state {@code 55000} if all slots are already taken, with {@code
   *     KL001} if the slot is lost while waiting, or like any call of the connection
   */
  public Stay enter(Duration timeout) throws InterruptedException, TimeoutException {
    Threads.checkMayBlock(connection);
    long endNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
    Lease lease = grant();
    Optional<BarrierSlot> entered = Optional.empty();
    Optional<BarrierSlot> place = Optional.empty();
    try {
      place = Optional.of(new BarrierSlot(connection, name, participants, lease));
      place.get().enter(Duration.ofNanos(endNanos - System.nanoTime()));
      entered = place;
      return entered.get();
    } finally {
      if (entered.isEmpty()) {
        place.ifPresentOrElse(BarrierSlot::close, lease::revoke);
      }
    }
  }

  private Lease grant() throws InterruptedException {
    // The callback is empty because a lost lease is detected by the deletion of the participant's
    // key.
    CompletableFuture<Lease> granted =
        connection.async().lease(ttl, (reason, deadline) -> {}).toCompletableFuture();
    try {
      return granted.get();
    } catch (InterruptedException interrupted) {
      granted.thenAccept(Lease::revoke);
      throw interrupted;
    } catch (ExecutionException failed) {
      throw Failures.thrown(failed.getCause());
    }
  }
}
