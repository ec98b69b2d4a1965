package com.example.shop;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;

/** Calls an instance of the application orders that has the same profile. */
@RegisterRestClient(baseUri = "stork://orders")
public interface Orders {
  @GET
  @Path("/greeting")
  String greeting();
}
