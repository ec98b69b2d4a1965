package io.holdfast.spring;

import io.holdfast.driver.Connection;
import io.holdfast.spring.internal.boot.ActuatorSupport;
import io.holdfast.spring.internal.boot.SpringStore;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

/** Adds a driver connection and the Actuator support to an application that has a store. */
@AutoConfiguration
@ConditionalOnBean(value = HoldfastConfig.class, search = SearchStrategy.CURRENT)
@Import({
  ActuatorSupport.Boot3Health.class,
  ActuatorSupport.Boot4Health.class,
  ActuatorSupport.Gauges.class,
  ActuatorSupport.Masking.class
})
public final class HoldfastAutoConfiguration {
  HoldfastAutoConfiguration() {}

  /**
   * Separate from the connection of the watch, which has short timeouts and one callback thread.
   */
  @Bean
  @Lazy
  @ConditionalOnMissingBean
  Connection holdfastConnection(SpringStore store) {
    return store.newConnection();
  }
}
