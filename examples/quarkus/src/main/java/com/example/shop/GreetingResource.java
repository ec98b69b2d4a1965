package com.example.shop;

import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Holdfast updates injected fields while the application runs. */
@Path("/greeting")
public class GreetingResource {
  @Inject
  @ConfigProperty(name = "greeting")
  volatile String greeting;

  @Inject
  @ConfigProperty(name = "times")
  volatile int times;

  @GET
  public String greet() {
    return (greeting + "\n").repeat(times);
  }
}
