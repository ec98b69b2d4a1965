package com.example.shop;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.rest.client.inject.RestClient;

@Path("/partner")
public class PartnerResource {
  @RestClient Orders orders;

  @GET
  public String partner() {
    return "orders says " + orders.greeting();
  }
}
