package io.holdfast.openfeature.internal;

import io.holdfast.config.Live;
import io.holdfast.openfeature.HoldfastProvider;
import io.holdfast.spring.LiveValue;
import java.util.Optional;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Adds the provider. The starter rejects a change that cannot be converted. */
@AutoConfiguration
@ConditionalOnClass(LiveValue.class)
final class FlagsAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean
  HoldfastProvider holdfastFeatureProvider(
      @LiveValue("${flagd:}") Live<FlagdDocument> document, Environment environment) {
    return new HoldfastProvider(
        new FlagdDocument.Current(document),
        name -> Optional.ofNullable(environment.getProperty(name)));
  }
}
