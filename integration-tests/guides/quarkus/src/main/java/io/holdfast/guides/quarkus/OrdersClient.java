package io.holdfast.guides.quarkus;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;

@RegisterRestClient(baseUri = "stork://orders")
public interface OrdersClient {
  @GET
  @Path("/hello")
  String hello();
}
