package io.holdfast.springcloud;

import io.holdfast.adapters.internal.ServiceLists;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes a {@link HeartbeatEvent} with a new value after the services have changed. Spring Cloud
 * Gateway then reloads its routes.
 */
final class Heartbeats implements SmartLifecycle {
  private static final System.Logger LOG = System.getLogger(Heartbeats.class.getName());

  private final ServiceLists lists;
  private final ApplicationEventPublisher publisher;
  private final AtomicLong count = new AtomicLong();

  /** Counts the pending changes. Each {@link #start} creates a new semaphore for its thread. */
  private volatile Semaphore changes;

  Heartbeats(ServiceLists lists, ApplicationEventPublisher publisher) {
    this.lists = lists;
    this.publisher = publisher;
  }

  @Override
  public void start() {
    // The publishing thread waits on this semaphore, which is released whenever the services
    // change. Start with one permit, so that it publishes a HeartbeatEvent at once for any changes
    // during startup.
    Semaphore own = new Semaphore(1);
    changes = own;
    lists.onChange(own::release);
    // Publish on a dedicated thread: listeners may block, and the driver's callback threads must
    // not.
    Thread thread = new Thread(() -> publishEach(own), "holdfast-discovery-events");
    thread.setDaemon(true);
    thread.start();
  }

  private void publishEach(Semaphore own) {
    while (true) {
      own.acquireUninterruptibly();
      own.drainPermits();
      if (!own.equals(changes)) {
        return;
      }
      try {
        publisher.publishEvent(new HeartbeatEvent(this, count.incrementAndGet()));
      } catch (RuntimeException thrown) {
        LOG.log(
            System.Logger.Level.WARNING, "a listener of HeartbeatEvent threw an exception", thrown);
      }
    }
  }

  @Override
  public void stop() {
    Semaphore own = changes;
    changes = null;
    if (own != null) {
      own.release();
    }
  }

  @Override
  public boolean isRunning() {
    return changes != null;
  }
}
