package io.holdfast.modules.incomplete;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Requires a property that no source has. */
@ApplicationScoped
public class Incomplete {
  @Inject
  @ConfigProperty(name = "no.such.property")
  String value;
}
