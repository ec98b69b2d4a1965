package io.holdfast.guides.quarkus;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.EvaluationContext;
import dev.openfeature.sdk.MutableContext;
import io.quarkus.logging.Log;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import org.eclipse.microprofile.rest.client.inject.RestClient;

@Path("/")
public class OrdersResource {
  @RestClient OrdersClient orders;
  @Inject Client flags;
  @Inject Keys keys;

  @GET
  @Path("hello")
  public String hello() {
    return "hello from " + ProcessHandle.current().pid();
  }

  @GET
  @Path("call")
  public String call() {
    return orders.hello();
  }

  @GET
  @Path("checkout")
  public String checkout(@QueryParam("id") String userId, @QueryParam("email") String email) {
    EvaluationContext user = new MutableContext(userId).add("email", email);
    boolean express = flags.getBooleanValue("express-checkout", false, user);
    return express ? "express" : "classic";
  }

  @GET
  @Path("follow")
  public void follow(@QueryParam("key") String key) {
    keys.follow(key, value -> Log.infof("%s is %s", key, value.orElse("missing")));
  }
}
