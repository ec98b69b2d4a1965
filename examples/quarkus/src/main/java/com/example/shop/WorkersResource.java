package com.example.shop;

import io.quarkus.runtime.Startup;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** A constructor parameter is read once, so Holdfast reports that a change needs a restart. */
@Startup
@Path("/workers")
public class WorkersResource {
  private final int workers;

  WorkersResource(@ConfigProperty(name = "workers") int workers) {
    if (workers < 1) {
      throw new IllegalArgumentException("workers must be at least 1");
    }
    this.workers = workers;
  }

  @GET
  public String workers() {
    return workers + "\n";
  }
}
