package io.holdfast.quarkus;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** A bean of an application. */
@ApplicationScoped
public class Greeter {
  @Inject
  @ConfigProperty(name = "greeting", defaultValue = "nobody has greeted yet")
  String greeting;

  /** What the field has now. */
  public String greeting() {
    return greeting;
  }
}
