package io.holdfast.modules.office;

import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.annotation.WebListener;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** A web component whose only injection point is a provider. */
@WebListener
public class OfficeLimits implements ServletContextListener {
  @Inject
  @ConfigProperty(name = "office.rate", defaultValue = "1")
  Provider<Integer> rate;
}
