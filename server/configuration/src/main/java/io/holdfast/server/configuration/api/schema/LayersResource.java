package io.holdfast.server.configuration.api.schema;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.api.ResourceServices;
import io.holdfast.server.configuration.check.LayerList;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.identity.Identities;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/** The layers of applications, with who changed each last, and when. */
@Path("/layers")
@RequestScoped
public class LayersResource {
  @Inject Exchange exchange;
  @Inject ResourceServices services;

  @GET
  @Operation(
      operationId = "listLayers",
      summary = "List the layers of applications",
      description =
          "A layer is empty if all its keys are deleted. Its encryption is application if new values"
              + " are encrypted in all layers of the application, partial if in some keys of this"
              + " layer, or none. Its changes require read permission on the whole layer: the last"
              + " one and, with the parameter application, those that wrote its present keys."
              + " Their fields by and at require the history.")
  public CompletionStage<LayerList.LayerPage> list(
      @QueryParam("prefix")
          @Parameter(
              description =
                  "What the layers start with; if omitted, config/, that of each tenant, and the prefixes with a history.")
          String prefix,
      @QueryParam("application")
          @Parameter(description = "Only its own layers and the shared ones.")
          String application,
      @QueryParam("after") @Parameter(description = "The cursor from the previous page.")
          String after,
      @QueryParam("limit")
          @DefaultValue("2000")
          @Min(1)
          @Max(2000)
          @Parameter(description = "Maximum number of layers per page.")
          int limit) {
    return exchange
        .asUser()
        .thenCompose(
            status -> {
              Caller caller = Identities.callerOf(exchange.identity());
              return exchange.here(
                  services
                      .work()
                      .run(
                          caller,
                          () -> false,
                          store ->
                              services
                                  .layers()
                                  .open(store, caller)
                                  .page(
                                      Optional.ofNullable(prefix),
                                      Optional.ofNullable(application),
                                      Objects.requireNonNullElse(after, ""),
                                      limit)));
            });
  }
}
