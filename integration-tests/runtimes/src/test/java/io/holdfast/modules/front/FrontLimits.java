package io.holdfast.modules.front;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Has typed properties that only this module reads. */
@ApplicationScoped
public class FrontLimits {
  @Inject
  @ConfigProperty(name = "front.size", defaultValue = "1")
  int size;

  @Inject
  @ConfigProperty(name = "front.rate", defaultValue = "1")
  Provider<Integer> rate;
}
