package io.holdfast.spring;

import io.holdfast.driver.Connection;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.discovery.Services;
import io.holdfast.driver.election.Elections;
import io.holdfast.driver.lock.Locks;
import io.holdfast.driver.shared.internal.OpenRecipes;
import io.holdfast.driver.shared.internal.ServiceCache;
import io.holdfast.driver.shared.internal.SharedSettings;
import io.holdfast.spring.internal.boot.ActuatorSupport;
import io.holdfast.spring.internal.boot.LateShutdown;
import io.holdfast.spring.internal.boot.SpringStore;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

/**
 * Adds a driver connection, locks, elections, services and the Actuator support to an application
 * that has a store.
 */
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

  @Bean
  static LateShutdown holdfastLateShutdown() {
    return new LateShutdown();
  }

  /**
   * Creates the injectable connection. It is separate from the configuration watch's connection,
   * which has short timeouts and one callback thread.
   */
  @Bean(destroyMethod = "")
  @Lazy
  @ConditionalOnMissingBean
  Connection holdfastConnection(SpringStore store, LateShutdown shutdown) {
    Connection connection = store.sharedSettings().connect();
    OpenRecipes.of(connection).closeWithConnection();
    shutdown.add(connection::close);
    return connection;
  }

  /**
   * Creates the coordination bean with its own connection, because the application may replace the
   * {@code Connection} bean with one for another store.
   */
  @Bean(destroyMethod = "")
  @Lazy
  @ConditionalOnMissingBean
  Coordination holdfastCoordination(SpringStore store, LateShutdown shutdown) {
    SharedSettings settings = store.sharedSettings();
    String profile = settings.checkedProfile();
    Connection own = settings.connectToOneMember();
    shutdown.add(own::close);
    ServiceCache.of(own).use(store.savedServices::read, store.savedServices::write);
    Coordination coordination =
        Coordination.of(own, settings.root(), settings.application(), profile);
    shutdown.add(coordination::close);
    return settings.readOnly() ? coordination.asReadOnly() : coordination;
  }

  @Bean
  @Lazy
  @ConditionalOnMissingBean
  Locks holdfastLocks(Coordination coordination) {
    return coordination.locks();
  }

  @Bean
  @Lazy
  @ConditionalOnMissingBean
  Elections holdfastElections(Coordination coordination) {
    return coordination.elections();
  }

  @Bean
  @Lazy
  @ConditionalOnMissingBean
  Services holdfastServices(Coordination coordination) {
    return coordination.services();
  }
}
