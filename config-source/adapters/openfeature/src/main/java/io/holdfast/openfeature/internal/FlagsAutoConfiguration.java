package io.holdfast.openfeature.internal;

import io.holdfast.config.Live;
import io.holdfast.openfeature.HoldfastProvider;
import io.holdfast.spring.HoldfastConfig;
import io.holdfast.spring.LiveValue;
import io.holdfast.spring.internal.boot.SpringStore;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * Adds the OpenFeature provider to a Spring Boot application. If the property {@code flagd} is
 * changed to invalid flag definitions, Holdfast's Spring Boot starter rejects that change.
 */
@AutoConfiguration
@ConditionalOnClass(LiveValue.class)
final class FlagsAutoConfiguration {
  /**
   * Wraps the live flag definitions for use as a bean. The wrapper does not implement {@code
   * Supplier}, so that Spring does not inject it where the application asks for a {@code Supplier}.
   */
  record Source(Live<FlagdDocument> document) {}

  /**
   * Creates the holder lazily, so that the property is first converted inside {@link
   * FlagdDocument#first}, which tolerates invalid flags.
   */
  @Bean
  @Lazy
  @ConditionalOnMissingBean(HoldfastProvider.class)
  Source holdfastFlagDefinitions(@LiveValue("${flagd:}") Live<FlagdDocument> document) {
    // Without a listener, one evaluation by startup code would hold all flags back until a restart.
    document.onChange(definitions -> {});
    return new Source(document);
  }

  @Bean
  @ConditionalOnMissingBean
  HoldfastProvider holdfastFeatureProvider(
      ObjectProvider<Source> source,
      Environment environment,
      ObjectProvider<HoldfastConfig> config) {
    FlagdDocument.Current current =
        new FlagdDocument.Current(FlagdDocument.first(source::getObject).document());
    if (config.getIfUnique() instanceof SpringStore store) {
      store.reportPartialUse("flagd", new FlagdDocument.Problem(current));
    }
    return new HoldfastProvider(
        current, name -> Optional.ofNullable(environment.getProperty(name)));
  }
}
