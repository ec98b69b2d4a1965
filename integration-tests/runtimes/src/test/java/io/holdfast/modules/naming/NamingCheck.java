package io.holdfast.modules.naming;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** Is up wherever the module's namespace is available. */
@Readiness
@ApplicationScoped
public class NamingCheck implements HealthCheck {
  @Inject
  @ConfigProperty(name = "mode", defaultValue = "start")
  String mode;

  @Override
  @SuppressWarnings("BanJNDI") // The name is a constant in the server's own namespace.
  public HealthCheckResponse call() {
    try {
      InitialContext.doLookup("java:comp/BeanManager");
      return HealthCheckResponse.up("naming");
    } catch (NamingException outsideOfModule) {
      return HealthCheckResponse.down("naming");
    }
  }
}
