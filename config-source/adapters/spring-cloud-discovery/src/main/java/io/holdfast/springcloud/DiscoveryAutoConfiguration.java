package io.holdfast.springcloud;

import io.holdfast.adapters.internal.ServiceLists;
import io.holdfast.driver.coordination.Coordination;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.PropertySource;

/** Adds the discovery clients to an application that has Spring Cloud. */
@AutoConfiguration(
    beforeName = {
      "org.springframework.cloud.client.CommonsClientAutoConfiguration",
      "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration"
    })
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnDiscoveryEnabled
@PropertySource("classpath:io/holdfast/springcloud/defaults.properties")
final class DiscoveryAutoConfiguration {
  @Bean
  ServiceLists holdfastServiceLists(ObjectProvider<Coordination> coordination) {
    return new ServiceLists(Optional.ofNullable(coordination.getIfAvailable()));
  }

  @Bean
  @ConditionalOnProperty(name = "holdfast.discovery.heartbeat-events", matchIfMissing = true)
  Heartbeats holdfastHeartbeats(ServiceLists lists, ApplicationEventPublisher publisher) {
    return new Heartbeats(lists, publisher);
  }

  /**
   * Returns a marker bean that does nothing. If {@code auto-registration.fail-fast} is set, Spring
   * Cloud refuses to start without a bean of this type.
   */
  @Bean
  @Fallback
  @ConditionalOnProperty("holdfast.discovery.register")
  AutoServiceRegistration holdfastAutoServiceRegistration() {
    return new AutoServiceRegistration() {};
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnBlockingDiscoveryEnabled
  static class Blocking {
    @Bean
    DiscoveryClient holdfastDiscoveryClient(ServiceLists lists) {
      return new BlockingDiscovery(lists);
    }
  }

  /** With WebFlux on the class path, the load balancer asks only reactive clients. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnReactiveDiscoveryEnabled
  static class Reactive {
    @Bean
    ReactiveDiscoveryClient holdfastReactiveDiscoveryClient(ServiceLists lists) {
      return new ReactiveDiscovery(lists);
    }
  }
}
