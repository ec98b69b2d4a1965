package io.holdfast.spring;

import io.holdfast.driver.Connection;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.discovery.Services;
import io.holdfast.driver.election.Elections;
import io.holdfast.driver.lock.Locks;
import io.holdfast.driver.shared.internal.OpenRecipes;
import io.holdfast.driver.shared.internal.SharedSettings;
import io.holdfast.spring.internal.boot.ActuatorSupport;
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

  /**
   * Separate from the connection of the watch, which has short timeouts and one callback thread.
   */
  @Bean
  @Lazy
  @ConditionalOnMissingBean
  Connection holdfastConnection(SpringStore store) {
    Connection connection = store.sharedSettings().connect();
    OpenRecipes.of(connection).closeWithConnection();
    return connection;
  }

  /** Not the bean above, which the application may replace with a connection to another store. */
  record CoordinationConnection(Connection connection) implements AutoCloseable {
    @Override
    public void close() {
      connection.close();
    }
  }

  @Bean
  @Lazy
  CoordinationConnection holdfastCoordinationConnection(SpringStore store) {
    return new CoordinationConnection(store.sharedSettings().connectToOneMember());
  }

  @Bean
  @Lazy
  @ConditionalOnMissingBean
  Coordination holdfastCoordination(SpringStore store, CoordinationConnection own) {
    SharedSettings settings = store.sharedSettings();
    Coordination coordination =
        Coordination.of(
            own.connection(), settings.root(), settings.application(), settings.checkedProfile());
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
