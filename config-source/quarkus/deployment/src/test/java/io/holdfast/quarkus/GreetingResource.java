package io.holdfast.quarkus;

import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;

/** Greets; a developer changes how. */
@Path("/greeting")
public class GreetingResource {
  @Inject Greeter greeter;

  /** The greeting as text. */
  @GET
  public String greet() {
    return "It says: " + greeter.greeting();
  }

  /** The threads that each connection to a store has. */
  @GET
  @Path("/threads")
  public long threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().matches("holdfast.*timer.*"))
        .count();
  }
}
