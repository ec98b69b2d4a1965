package io.holdfast.springcloud;

import io.holdfast.adapters.internal.SelfRegistration;
import io.holdfast.driver.discovery.ServiceInstance;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ApplicationContext;

/**
 * Publishes Spring Cloud's events before and after this instance registers. The class is loaded
 * only if Spring Cloud is on the class path.
 */
final class RegistrationEvents implements SelfRegistration.Events {
  private final ApplicationContext context;
  private final String service;

  RegistrationEvents(ApplicationContext context, String service) {
    this.context = context;
    this.service = service;
  }

  /**
   * Publishes the pre-registration event, and returns the instance with any metadata that listeners
   * changed.
   */
  @Override
  public ServiceInstance beforeRegistration(ServiceInstance instance) {
    Registration registration = describe(instance);
    context.publishEvent(new InstancePreRegisteredEvent(context, registration));
    return instance.withMetadata(registration.getMetadata());
  }

  @Override
  public void registered(ServiceInstance instance) {
    context.publishEvent(new InstanceRegisteredEvent<>(context, describe(instance)));
  }

  private Registration describe(ServiceInstance instance) {
    return new Own(BlockingDiscovery.convert(service, List.of(instance)).get(0));
  }

  private record Own(org.springframework.cloud.client.ServiceInstance listed)
      implements Registration {
    @Override
    public String getInstanceId() {
      return listed.getInstanceId();
    }

    @Override
    public String getServiceId() {
      return listed.getServiceId();
    }

    @Override
    public String getHost() {
      return listed.getHost();
    }

    @Override
    public int getPort() {
      return listed.getPort();
    }

    @Override
    public boolean isSecure() {
      return listed.isSecure();
    }

    @Override
    public URI getUri() {
      return listed.getUri();
    }

    @Override
    public Map<String, String> getMetadata() {
      return listed.getMetadata();
    }
  }
}
