package io.holdfast.server.configuration.api.application;

import static com.google.common.base.Strings.nullToEmpty;

import io.holdfast.api.holdfastpb.ApplicationDeleteRequest;
import io.holdfast.api.holdfastpb.ApplicationDescribeRequest;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.server.configuration.api.Fields;
import io.holdfast.server.rest.http.Exchange;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/**
 * The REST endpoint that describes or deletes one application. The name is a query parameter
 * instead of a path segment, because it may contain any character.
 */
@Path("/application")
@RequestScoped
public class ApplicationResource {
  /** The response that describes one application. */
  public record ApplicationDescription(
      ApplicationsResource.ApplicationSummary application,
      @Schema(description = "Whether it was created, or has keys, a schema or instances.")
          boolean exists,
      List<Bodies.ProfileUser> users,
      @Schema(description = "Those with a permission on its layers. Only for root.")
          List<String> roles,
      @Schema(description = "Absent if no member advertises a URL.")
          Bodies.ProjectSettings settings,
      @Schema(
              description =
                  "Warnings about its shared layers, and about instances that read others.")
          List<Bodies.Finding> findings,
      @Schema(description = "Present while a new list of shared layers waits for approval.")
          ProposedLayers proposal) {}

  /** A list of shared layers that waits for approval. */
  public record ProposedLayers(
      List<String> sharedLayers,
      String author,
      @Schema(description = "Its draft, as NAME@ID.") String rollout) {}

  /** The response to a deletion. */
  public record DeletedApplication(
      @Schema(description = "What belonged to it. A preview has not deleted it.")
          List<String> parts,
      List<Bodies.Finding> findings) {}

  @Inject Exchange exchange;

  @GET
  @Operation(
      operationId = "describeApplication",
      summary = "Get an application's profiles, rules, users and settings")
  public CompletionStage<ApplicationDescription> describe(
      @QueryParam("name") @Parameter(required = true) String name,
      @QueryParam("prefix") @Parameter(description = Bodies.PREFIX) String prefix,
      @QueryParam("framework") @Parameter(description = Bodies.FRAMEWORK) String framework) {
    ApplicationDescribeRequest request =
        ApplicationDescribeRequest.newBuilder()
            .setPrefix(Bodies.prefix(prefix))
            .setName(Fields.required("name", name))
            .setFramework(nullToEmpty(framework))
            .build();
    return exchange
        .call(ApplicationsGrpc.getDescribeMethod(), request)
        .thenApply(
            found ->
                new ApplicationDescription(
                    ApplicationsResource.ApplicationSummary.of(found.getApplication()),
                    found.getExists(),
                    Bodies.ProfileUser.of(found.getUsersList()),
                    List.copyOf(found.getRolesList()),
                    Bodies.ProjectSettings.of(found.getSettings()),
                    Bodies.Finding.of(found.getFindingsList()),
                    found.hasProposal()
                        ? new ProposedLayers(
                            List.copyOf(found.getProposal().getSharedLayersList()),
                            found.getProposal().getAuthor(),
                            found.getProposal().getRollout())
                        : null));
  }

  @DELETE
  @Operation(
      operationId = "deleteApplication",
      summary = "Delete an application with its history, schemas, drafts, roles and users",
      description =
          "Requires root, and cannot be undone. If the values need approval, it creates a draft and"
              + " fails with 403; repeat it after the approval.")
  public CompletionStage<DeletedApplication> delete(
      @QueryParam("name") @Parameter(required = true) String name,
      @QueryParam("prefix") @Parameter(description = Bodies.PREFIX) String prefix,
      @QueryParam("preview") @DefaultValue("false") @Parameter(description = Bodies.PREVIEW)
          boolean preview) {
    ApplicationDeleteRequest request =
        ApplicationDeleteRequest.newBuilder()
            .setPrefix(Bodies.prefix(prefix))
            .setName(Fields.required("name", name))
            .setPreview(preview)
            .build();
    return exchange
        .call(ApplicationsGrpc.getDeleteMethod(), request)
        .thenApply(
            done ->
                new DeletedApplication(
                    List.copyOf(done.getPartsList()), Bodies.Finding.of(done.getFindingsList())));
  }
}
