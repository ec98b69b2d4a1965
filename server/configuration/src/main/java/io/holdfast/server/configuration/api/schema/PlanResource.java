package io.holdfast.server.configuration.api.schema;

import static com.google.common.base.Strings.nullToEmpty;

import io.holdfast.api.holdfastpb.PlanOptions;
import io.holdfast.api.holdfastpb.PlanRequest;
import io.holdfast.api.holdfastpb.PlanStep;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.server.configuration.api.Plan;
import io.holdfast.server.input.CommaList;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.v1.BatchResource;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/**
 * The REST resource that shows which of the applications' properties a list of key changes would
 * alter, without writing them.
 */
@Path("/plan")
@RequestScoped
public class PlanResource {
  @Inject Exchange exchange;

  @POST
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "planBatch",
      summary = "List the properties that changes of keys would change",
      description =
          "Takes the body of /api/v1/batch, ignores modRevision and lease, and writes nothing.")
  public CompletionStage<Plan> plan(
      @QueryParam("prefix") @Parameter(description = "What the layers start with, if not config/.")
          String prefix,
      @QueryParam("application")
          @Parameter(description = "Only these applications, comma-separated.")
          String application,
      @QueryParam("profile")
          @Parameter(description = "A further list of profiles; later ones take precedence.")
          String profile,
      @QueryParam("reveal")
          @DefaultValue("false")
          @Parameter(description = "Include the values of secrets.")
          boolean reveal,
      @QueryParam("after") @Parameter(description = "The next of the previous page.") String after,
      @QueryParam("dialect")
          @Parameter(
              description = "Applies without a schema or a running instance.",
              schema = @Schema(enumeration = {"smallrye", "spring"}))
          String dialect,
      BatchResource.Change[] changes) {
    PlanOptions.Builder options =
        PlanOptions.newBuilder()
            .addAllApplications(CommaList.of(nullToEmpty(application)))
            .addProfiles(nullToEmpty(profile))
            .setReveal(reveal)
            .setDialect(nullToEmpty(dialect))
            .setAfter(nullToEmpty(after));
    if (prefix != null) {
      options.setPrefix(prefix);
    }
    PlanStep.Builder step = PlanStep.newBuilder();
    for (BatchResource.Change change : changes) {
      step.addChanges(BatchResource.writeOf(change));
    }
    return exchange
        .call(
            SchemasGrpc.getPlanMethod(),
            PlanRequest.newBuilder().addSteps(step).setOptions(options).build())
        .thenApply(Plan::of);
  }
}
