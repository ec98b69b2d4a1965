package io.holdfast.stork;

import io.holdfast.adapters.internal.RegistrationSettings;
import io.holdfast.adapters.internal.SelfRegistration;
import io.holdfast.driver.coordination.Coordination;
import io.quarkus.arc.Arc;
import io.quarkus.arc.ManagedContext;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.vertx.http.HttpServerStart;
import io.quarkus.vertx.http.HttpsServerStart;
import io.smallrye.health.SmallRyeHealthReporter;
import io.vertx.core.http.HttpServerOptions;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.Config;

/** Registers the application while its HTTP server listens and its readiness checks are up. */
@Singleton
final class QuarkusRegistration {
  private static final System.Logger LOG = System.getLogger(QuarkusRegistration.class.getName());
  private static final long CHECK_SECONDS = 2;

  private final Config config;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private Optional<RegistrationSettings> settings = Optional.empty();
  private Optional<Coordination> coordination = Optional.empty();
  private Optional<SelfRegistration> registration = Optional.empty();

  @Inject
  QuarkusRegistration(Config config) {
    this.config = config;
  }

  /** Runs before the HTTP server starts, so that an invalid setting fails the start. */
  synchronized void configure(@Observes Startup event, Instance<Coordination> beans) {
    settings = RegistrationSettings.read(this::property);
    coordination =
        settings.flatMap(enabled -> StorkDiscovery.find(beans, "this instance is not registered"));
  }

  void httpStarted(@ObservesAsync HttpServerStart event) {
    start(event.options(), false, "quarkus.http.port");
  }

  void httpsStarted(@ObservesAsync HttpsServerStart event) {
    start(event.options(), true, "quarkus.http.ssl-port");
  }

  private synchronized void start(HttpServerOptions server, boolean secure, String portProperty) {
    if (coordination.isEmpty() || secure != requiresHttps() || stopping.getCount() == 0) {
      return;
    }
    // If the port is chosen at random, Quarkus publishes the actual port as a property.
    int port =
        server.getPort() > 0 ? server.getPort() : config.getValue(portProperty, Integer.class);
    SelfRegistration own =
        new SelfRegistration(
            coordination.get(),
            settings.orElseThrow().instance(server.getHost(), port, secure, metadata()),
            new SelfRegistration.Events() {});
    registration = Optional.of(own);
    if (hasHealth()) {
      Thread thread = new Thread(() -> followReadiness(own), "holdfast-registration");
      thread.setDaemon(true);
      thread.start();
    } else {
      own.setReady(true);
    }
  }

  private Map<String, String> metadata() {
    String start = RegistrationSettings.METADATA + ".";
    Map<String, String> metadata = new HashMap<>();
    for (String name : config.getPropertyNames()) {
      if (name.startsWith(start)) {
        metadata.put(name.substring(start.length()).replace("\"", ""), property(name).orElse(""));
      }
    }
    return metadata;
  }

  private boolean requiresHttps() {
    return property("quarkus.http.insecure-requests")
        .map(mode -> !mode.equalsIgnoreCase("enabled"))
        .orElseGet(
            () -> property("quarkus.http.ssl.client-auth").orElse("").equalsIgnoreCase("required"));
  }

  private Optional<String> property(String name) {
    return config.getOptionalValue(name, String.class);
  }

  private static boolean hasHealth() {
    try {
      return Arc.container()
          .select(Class.forName("io.smallrye.health.SmallRyeHealthReporter"))
          .isResolvable();
    } catch (ClassNotFoundException withoutHealth) {
      return false;
    }
  }

  private void followReadiness(SelfRegistration own) {
    try {
      do {
        own.setReady(isReady());
      } while (!stopping.await(CHECK_SECONDS, TimeUnit.SECONDS));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean isReady() {
    ManagedContext request = Arc.container().requestContext();
    request.activate();
    try {
      return !Arc.container().select(SmallRyeHealthReporter.class).get().getReadiness().isDown();
    } catch (RuntimeException failure) {
      // Log only the exception's class: its message may quote a configuration value.
      LOG.log(
          System.Logger.Level.WARNING,
          "this instance is not registered, because its readiness checks threw "
              + failure.getClass().getName());
      return false;
    } finally {
      request.terminate();
    }
  }

  void beforeShutdown(@Observes ShutdownDelayInitiatedEvent event) {
    stop(LaunchMode.current() == LaunchMode.NORMAL);
  }

  /**
   * Deregisters this instance if that has not happened yet. Normally the earlier {@code
   * ShutdownDelayInitiatedEvent} does so, but an application can disable that event. The HTTP
   * server has already stopped by now.
   */
  void shutdown(@Observes ShutdownEvent event) {
    stop(false);
  }

  private synchronized void stop(boolean delayed) {
    stopping.countDown();
    registration.ifPresent(
        own -> own.stop(delayed ? settings.orElseThrow().shutdownDelay() : Duration.ZERO));
  }
}
