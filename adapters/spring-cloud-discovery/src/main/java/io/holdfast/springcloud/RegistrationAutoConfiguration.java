package io.holdfast.springcloud;

import io.holdfast.adapters.internal.RegistrationSettings;
import io.holdfast.adapters.internal.SelfRegistration;
import io.holdfast.driver.coordination.Coordination;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.env.Environment;

/** Registers the application while Boot's readiness state accepts traffic. */
@AutoConfiguration
final class RegistrationAutoConfiguration implements ApplicationListener<ApplicationEvent> {
  private static final System.Logger LOG =
      System.getLogger(RegistrationAutoConfiguration.class.getName());

  private final ApplicationContext context;
  private final Optional<RegistrationSettings> settings;
  private volatile Optional<SelfRegistration> registration = Optional.empty();

  RegistrationAutoConfiguration(ApplicationContext context) {
    this.context = context;
    settings =
        RegistrationSettings.read(
            name -> Optional.ofNullable(context.getEnvironment().getProperty(name)));
  }

  /** The events of child contexts arrive here too, and are ignored. */
  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    if (event.getSource() instanceof ApplicationContext source && !source.equals(context)) {
      return;
    }
    if (event instanceof ApplicationReadyEvent ready
        && ready.getApplicationContext().equals(context)) {
      registration = settings.flatMap(this::prepare);
    } else if (event instanceof AvailabilityChangeEvent<?> change
        && change.getState() instanceof ReadinessState state) {
      registration.ifPresent(own -> own.setReady(state == ReadinessState.ACCEPTING_TRAFFIC));
    } else if (event instanceof ContextClosedEvent) {
      // The web server stops after this event.
      registration.ifPresent(own -> own.stop(settings.orElseThrow().shutdownDelay()));
    }
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  private Optional<SelfRegistration> prepare(RegistrationSettings enabled) {
    Environment environment = context.getEnvironment();
    Coordination coordination = context.getBeanProvider(Coordination.class).getIfAvailable();
    int port =
        enabled
            .port()
            .orElseGet(() -> environment.getProperty("local.server.port", Integer.class, 0));
    if (coordination == null || port <= 0) {
      LOG.log(
          System.Logger.Level.WARNING,
          "this instance is not registered: "
              + (coordination == null
                  ? "no store is in use"
                  : "it has no embedded web server; set holdfast.discovery.port"));
      return Optional.empty();
    }
    boolean hasCertificate =
        Stream.of("bundle", "key-store", "key-store-type", "certificate")
            .anyMatch(name -> environment.containsProperty("server.ssl." + name));
    boolean secure = environment.getProperty("server.ssl.enabled", Boolean.class, hasCertificate);
    return Optional.of(
        new SelfRegistration(
            coordination,
            enabled.instance(environment.getProperty("server.address", ""), port, secure)));
  }
}
