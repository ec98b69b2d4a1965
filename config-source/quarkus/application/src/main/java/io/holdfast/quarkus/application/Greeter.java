package io.holdfast.quarkus.application;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** A sample bean with an injected configuration property. */
@ApplicationScoped
public class Greeter {
  @Inject
  @ConfigProperty(name = "greeting", defaultValue = "nobody has greeted yet")
  String greeting;

  /** Returns the current value of the injected field. */
  public String greeting() {
    return greeting;
  }
}
