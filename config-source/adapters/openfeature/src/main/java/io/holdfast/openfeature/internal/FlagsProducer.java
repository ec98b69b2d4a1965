package io.holdfast.openfeature.internal;

import io.holdfast.config.Live;
import io.holdfast.config.LiveConfig;
import io.holdfast.config.inject.Following;
import io.holdfast.openfeature.HoldfastProvider;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.Config;

/**
 * Produces the OpenFeature provider as a CDI bean. The ConfigSource rejects a change whose flag
 * definitions cannot be converted.
 */
@Dependent
class FlagsProducer {
  @Produces
  @Typed(FlagdDocument.Current.class)
  FlagdDocument.Current definitions(
      @LiveConfig(name = "flagd", defaultValue = "{\"flags\":{}}") Live<FlagdDocument> document) {
    return new FlagdDocument.Current(document);
  }

  @Produces
  @Singleton
  HoldfastProvider provider(
      Instance<FlagdDocument.Current> definitions, Config config, Following following) {
    FlagdDocument.Current current = FlagdDocument.first(definitions::get);
    following.reportPartialUse("flagd", new FlagdDocument.Problem(current));
    return new HoldfastProvider(current, name -> config.getOptionalValue(name, String.class));
  }

  /**
   * Forces creation of the provider at startup, so that it has definitions to keep if an invalid
   * change arrives.
   */
  void start(@Observes Startup event, HoldfastProvider provider) {}
}
