package io.holdfast.modules.office;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Has the same injection point as a bean of the other web module. */
@ApplicationScoped
public class Desk {
  @Inject
  @ConfigProperty(name = "color", defaultValue = "none")
  String color;

  public String color() {
    return color;
  }
}
