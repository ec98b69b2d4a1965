package io.holdfast.modules.stock;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Has typed properties that only this module reads. */
@ApplicationScoped
public class StockLimits {
  @Inject
  @ConfigProperty(name = "stock.size", defaultValue = "1")
  int size;

  @Inject
  @ConfigProperty(name = "stock.rate", defaultValue = "1")
  Provider<Integer> rate;
}
