package io.holdfast.openfeature.internal;

import io.holdfast.config.Live;
import io.holdfast.config.LiveConfig;
import io.holdfast.openfeature.HoldfastProvider;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.Config;

/** Produces the provider. The ConfigSource rejects a change that cannot be converted. */
@Dependent
class FlagsProducer {
  @Produces
  @Singleton
  HoldfastProvider provider(
      @LiveConfig(name = "flagd", defaultValue = "{\"flags\":{}}") Live<FlagdDocument> document,
      Config config) {
    return new HoldfastProvider(
        new FlagdDocument.Current(document), name -> config.getOptionalValue(name, String.class));
  }

  /** Creates the provider, so that invalid definitions fail the start and not the first request. */
  void validate(@Observes Startup event, HoldfastProvider provider) {}
}
