package io.holdfast.spring.internal.cloud;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.cloud.gateway.event.RefreshRoutesEvent;
import org.springframework.cloud.gateway.event.RefreshRoutesResultEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Counts the reloads of Gateway's routes, which may end on another thread, and whose failures
 * Gateway only logs. Thread-safe.
 */
final class RouteReloads implements ApplicationListener<RefreshRoutesResultEvent> {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  // Guarded by this.
  private int running;
  private Optional<Throwable> failure = Optional.empty();

  @EventListener(RefreshRoutesEvent.class)
  @Order(Ordered.HIGHEST_PRECEDENCE)
  synchronized void started() {
    running++;
  }

  @Override
  public synchronized void onApplicationEvent(RefreshRoutesResultEvent result) {
    running = Math.max(0, running - 1);
    failure = Optional.ofNullable(result.getThrowable());
    notifyAll();
  }

  synchronized void awaitAll() {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    try {
      while (running > 0 && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    if (running > 0) {
      running = 0;
      failure = Optional.of(new TimeoutException());
    }
  }

  /** Throws if the last reload has failed or timed out. */
  synchronized void checkLast() {
    if (failure.isPresent()) {
      throw new IllegalStateException("Gateway could not reload its routes", failure.get());
    }
  }
}
