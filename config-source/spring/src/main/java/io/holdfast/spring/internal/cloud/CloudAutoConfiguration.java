package io.holdfast.spring.internal.cloud;

import io.holdfast.spring.internal.boot.SpringStore;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/** Gives each change in the store the effects of Spring Cloud's refresh. */
@AutoConfiguration(beforeName = "org.springframework.cloud.autoconfigure.RefreshAutoConfiguration")
@ConditionalOnClass(name = "org.springframework.cloud.context.scope.refresh.RefreshScope")
@ConditionalOnBean(SpringStore.class)
@ConditionalOnProperty(name = "spring.cloud.refresh.enabled", matchIfMissing = true)
public final class CloudAutoConfiguration {
  CloudAutoConfiguration() {}

  /** Gateway on MVC looks for this name. */
  @Bean
  @ConditionalOnMissingBean
  static RefreshScope refreshScope(SpringStore store) {
    return new RecordingScope(store.updater().refresh());
  }

  @Bean
  static CloudListeners holdfastCloudListeners(SpringStore store, ApplicationContext context) {
    return new CloudListeners(store.updater().refresh(), context);
  }

  @Bean
  @ConditionalOnMissingBean
  RefreshEvents holdfastRefreshEvents(SpringStore store, ApplicationContext context) {
    return new RefreshEvents(context, store.updater().contexts());
  }
}
