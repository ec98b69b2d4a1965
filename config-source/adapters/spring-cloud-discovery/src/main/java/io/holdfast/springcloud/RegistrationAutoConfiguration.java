package io.holdfast.springcloud;

import io.holdfast.adapters.internal.RegistrationSettings;
import io.holdfast.adapters.internal.SelfRegistration;
import io.holdfast.driver.coordination.Coordination;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Registers the application while Boot's readiness state accepts traffic. */
@AutoConfiguration
final class RegistrationAutoConfiguration implements ApplicationListener<ApplicationEvent> {
  private static final System.Logger LOG =
      System.getLogger(RegistrationAutoConfiguration.class.getName());

  /** Spring Cloud's properties that each disable the registration if set to false. */
  private static final List<String> SWITCHES =
      List.of(
          "spring.cloud.discovery.enabled",
          "spring.cloud.service-registry.enabled",
          "spring.cloud.service-registry.auto-registration.enabled");

  private final ApplicationContext context;
  private final Optional<RegistrationSettings> settings;
  private volatile Optional<SelfRegistration> registration = Optional.empty();

  RegistrationAutoConfiguration(ApplicationContext context) {
    this.context = context;
    settings =
        RegistrationSettings.read(
            name -> Optional.ofNullable(context.getEnvironment().getProperty(name)));
  }

  /** Handles the lifecycle events of this context, and ignores those of child contexts. */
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
      // Deregister now, because the web server stops after this event.
      registration.ifPresent(own -> own.stop(settings.orElseThrow().shutdownDelay()));
    }
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  private Optional<SelfRegistration> prepare(RegistrationSettings enabled) {
    Environment environment = context.getEnvironment();
    for (String name : SWITCHES) {
      if (!environment.getProperty(name, Boolean.class, true)) {
        LOG.log(System.Logger.Level.INFO, "this instance is not registered: " + name + " is false");
        return Optional.empty();
      }
    }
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
    String host = environment.getProperty("server.address", "");
    return Optional.of(
        new SelfRegistration(
            coordination,
            enabled.instance(host, port, secure, metadata(environment)),
            events(coordination.application())));
  }

  private static Map<String, String> metadata(Environment environment) {
    Map<String, String> metadata = new HashMap<>();
    // Monitoring tools look for the Actuator at this port.
    String management = environment.getProperty("local.management.port", "");
    if (!management.isEmpty() && !management.equals(environment.getProperty("local.server.port"))) {
      metadata.put("management.port", management);
    }
    Binder.get(environment)
        .bind(RegistrationSettings.METADATA, Bindable.mapOf(String.class, String.class))
        .ifBound(metadata::putAll);
    return metadata;
  }

  private SelfRegistration.Events events(String service) {
    String needed = "org.springframework.cloud.client.serviceregistry.Registration";
    return ClassUtils.isPresent(needed, getClass().getClassLoader())
        ? new RegistrationEvents(context, service)
        : new SelfRegistration.Events() {};
  }
}
