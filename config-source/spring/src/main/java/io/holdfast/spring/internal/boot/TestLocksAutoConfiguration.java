package io.holdfast.spring.internal.boot;

import io.holdfast.driver.lock.Locks;
import io.holdfast.driver.shared.internal.RunMode;
import java.util.List;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Provides in-memory locks to a test that has no store. A deployment without a store gets none. */
@AutoConfiguration(afterName = "io.holdfast.spring.HoldfastAutoConfiguration")
@ConditionalOnMissingBean(Locks.class)
@Conditional(TestLocksAutoConfiguration.InTest.class)
final class TestLocksAutoConfiguration {
  @Bean
  @Lazy
  Locks holdfastLocksInMemory() {
    System.getLogger(TestLocksAutoConfiguration.class.getName())
        .log(System.Logger.Level.INFO, "this test has no store, so its locks are in memory");
    return Locks.inMemory();
  }

  /**
   * Matches if the application runs in a test. Finding that out may read the stacks of all threads,
   * so this condition is evaluated only after {@code @ConditionalOnMissingBean}.
   */
  static final class InTest implements ConfigurationCondition {
    @Override
    public ConfigurationPhase getConfigurationPhase() {
      return ConfigurationPhase.REGISTER_BEAN;
    }

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return RunMode.current(List.of()) == RunMode.TEST;
    }
  }
}
