package io.holdfast.ways;

import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.ext.Provider;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** A filter whose property has a default. */
@Provider
@Singleton
public class ZoneFilter implements ContainerResponseFilter {
  @Inject
  @ConfigProperty(name = "zone", defaultValue = "start")
  String zone;

  private volatile String first;

  @Inject
  void keepFirst(@ConfigProperty(name = "zone", defaultValue = "start") String injected) {
    if (first == null) {
      first = injected;
    }
  }

  @Override
  public void filter(ContainerRequestContext request, ContainerResponseContext response) {
    response.getHeaders().putSingle("Zone", zone);
    response.getHeaders().putSingle("First-Zone", first);
  }
}
