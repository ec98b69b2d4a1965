package io.holdfast.adapters.internal;

import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.discovery.Registration;
import io.holdfast.driver.discovery.ServiceInstance;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Lists this instance under its application's name while it is ready. Thread-safe. */
public final class SelfRegistration {
  private static final System.Logger LOG = System.getLogger(SelfRegistration.class.getName());

  private final Coordination coordination;
  private final ServiceInstance instance;
  private final Events events;
  private Optional<Registration> registration = Optional.empty();
  private Optional<Long> leftNanos = Optional.empty();
  private boolean stopped;

  /** Callbacks through which a framework takes part in each registration. */
  public interface Events {
    /**
     * Called before an instance is registered. Returns the instance to register, so that an
     * implementation can change its metadata.
     */
    default ServiceInstance beforeRegistration(ServiceInstance instance) {
      return instance;
    }

    /** Called on a separate thread once the registration is visible in the store. */
    default void registered(ServiceInstance instance) {}
  }

  public SelfRegistration(Coordination coordination, ServiceInstance instance, Events events) {
    this.events = events;
    this.coordination = coordination;
    this.instance = instance;
    if (coordination.isReadOnly()) {
      stopped = true;
      LOG.log(
          System.Logger.Level.INFO,
          "this instance is not registered, because this is dev mode and holdfast.config.in-dev-mode is read-only");
    }
  }

  /**
   * Registers the instance in the background if it is ready. Otherwise deregisters it, and waits
   * for the store's response.
   */
  public synchronized void setReady(boolean ready) {
    if (stopped || ready == registration.isPresent()) {
      return;
    }
    String service = coordination.application();
    LOG.log(
        System.Logger.Level.INFO,
        (ready ? "registering " : "deregistering ")
            + instance.address()
            + ":"
            + instance.port()
            + " as an instance of "
            + service);
    if (ready) {
      Registration started =
          coordination.services().register(service, events.beforeRegistration(instance));
      registration = Optional.of(started);
      Thread waiting = new Thread(() -> reportOnceListed(started), "holdfast-registered");
      waiting.setDaemon(true);
      waiting.start();
    } else {
      registration.orElseThrow().close();
      registration = Optional.empty();
      leftNanos = Optional.of(System.nanoTime());
    }
  }

  private void reportOnceListed(Registration started) {
    try {
      // The timeout is effectively unlimited; closing the registration ends the wait.
      if (started.awaitListed(Duration.ofDays(365))) {
        events.registered(started.instance());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Deregisters permanently, then waits until {@code delay} has passed since the deregistration, so
   * that clients can stop sending requests to this instance.
   */
  public void stop(Duration delay) {
    long remainingNanos;
    synchronized (this) {
      setReady(false);
      stopped = true;
      remainingNanos =
          leftNanos.map(left -> delay.toNanos() - (System.nanoTime() - left)).orElse(0L);
    }
    try {
      TimeUnit.NANOSECONDS.sleep(remainingNanos);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
