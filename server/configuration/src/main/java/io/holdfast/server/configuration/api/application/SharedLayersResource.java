package io.holdfast.server.configuration.api.application;

import static com.google.common.base.Strings.nullToEmpty;

import com.google.common.base.Strings;
import io.holdfast.api.holdfastpb.ApplicationShareRequest;
import io.holdfast.api.holdfastpb.ApplicationUseRequest;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.server.configuration.api.JsonRequest;
import io.holdfast.server.configuration.api.Plan;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * The REST endpoints that set which shared layers an application uses, and that grant its roles
 * read permission on a shared layer.
 */
@Path("/shared-layers")
@RequestScoped
public class SharedLayersResource {
  /** The request to set an application's list of shared layers. */
  @Schema(
      requiredProperties = {"name", "sharedLayers"},
      additionalProperties = Schema.False.class)
  public record NewLayerList(
      @Schema(description = "The application.") String name,
      @Schema(description = Bodies.PREFIX) String prefix,
      @Schema(
              description =
                  "The whole list; later ones win. The present list withdraws one that waits for approval.")
          List<String> sharedLayers,
      @Schema(description = "Approve the list, which another user must have asked for.")
          boolean approve,
      @Schema(description = Bodies.PREVIEW) boolean preview)
      implements JsonRequest {}

  /** The response to a request that sets an application's list of shared layers. */
  public record UsedLayers(
      @Schema(description = "What changes in the store. A preview has not changed it.")
          List<String> parts,
      List<Bodies.Finding> findings,
      @Schema(description = "Absent if the list stays the same. Secrets are masked.") Plan plan,
      @Schema(description = "The setting for instances that cannot read the list from the store.")
          String setting,
      @Schema(description = "Whether the list waits for approval, or would.") boolean needsApproval,
      @Schema(description = "Sentences on what remains to be done.") List<String> notes,
      @Schema(description = "The list's draft or rollout, as NAME@ID.") String rollout) {}

  /**
   * The request to grant an application's roles read permission on a shared layer, or to revoke it.
   */
  @Schema(
      requiredProperties = {"layer", "name"},
      additionalProperties = Schema.False.class)
  public record NewLayerShare(
      @Schema(description = "The named shared layer.") String layer,
      @Schema(description = "The application.") String name,
      @Schema(description = Bodies.PREFIX) String prefix,
      @Schema(description = "Take the permissions back.") boolean revoke,
      @Schema(description = Bodies.PREVIEW) boolean preview)
      implements JsonRequest {}

  /**
   * The response to a request that grants or revokes an application's read permission on a shared
   * layer.
   */
  public record SharedLayer(
      @Schema(description = "What changes in the store. A preview has not changed it.")
          List<String> parts,
      List<Bodies.Finding> findings) {}

  @Inject Exchange exchange;

  @POST
  @Path("/use")
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "useSharedLayers",
      summary = "Set the list of an application's named shared layers",
      description =
          "Requires read and write permission on all of the application's layers. The list is a draft, which is published at once unless it needs approval.")
  public CompletionStage<UsedLayers> use(NewLayerList given) {
    if (given.sharedLayers == null) {
      throw JsonRequest.invalid("sharedLayers is required; an empty array removes all.");
    }
    ApplicationUseRequest request =
        ApplicationUseRequest.newBuilder()
            .setPrefix(Bodies.prefix(given.prefix))
            .setName(nullToEmpty(given.name))
            .addAllSharedLayers(JsonRequest.all(given.sharedLayers))
            .setApprove(given.approve)
            .setPreview(given.preview)
            .build();
    return exchange
        .call(ApplicationsGrpc.getUseMethod(), request)
        .thenApply(
            done ->
                new UsedLayers(
                    List.copyOf(done.getPartsList()),
                    Bodies.Finding.of(done.getFindingsList()),
                    done.hasPlan() ? Plan.of(done.getPlan()) : null,
                    done.getSetting(),
                    done.getNeedsApproval(),
                    List.copyOf(done.getNotesList()),
                    Strings.emptyToNull(done.getRollout())));
  }

  @POST
  @Path("/share")
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "shareLayer",
      summary = "Let the roles of an application read a named shared layer",
      description = "Requires root or the layer's owner.")
  public CompletionStage<SharedLayer> share(NewLayerShare given) {
    ApplicationShareRequest request =
        ApplicationShareRequest.newBuilder()
            .setPrefix(Bodies.prefix(given.prefix))
            .setLayer(nullToEmpty(given.layer))
            .setName(nullToEmpty(given.name))
            .setRevoke(given.revoke)
            .setPreview(given.preview)
            .build();
    return exchange
        .call(ApplicationsGrpc.getShareMethod(), request)
        .thenApply(
            done ->
                new SharedLayer(
                    List.copyOf(done.getPartsList()), Bodies.Finding.of(done.getFindingsList())));
  }
}
