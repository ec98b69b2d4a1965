package io.holdfast.server.configuration.api.application;

import static com.google.common.base.Strings.emptyToNull;
import static com.google.common.base.Strings.nullToEmpty;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.PromotedKey;
import io.holdfast.api.holdfastpb.PromotionRequest;
import io.holdfast.server.configuration.api.JsonRequest;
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
 * The REST endpoint that creates a draft to copy one layer's values to another, such as from
 * staging to production. Null fields are omitted from its JSON.
 */
@Path("/promotions")
@RequestScoped
public class PromotionsResource {
  /** The request to promote values. */
  @Schema(
      requiredProperties = {"source", "target"},
      additionalProperties = Schema.False.class)
  public record NewPromotion(
      @Schema(description = "A folder, such as config/shop,staging/.") String source,
      @Schema(description = "For a draft, a folder in a layer.") String target,
      @Schema(description = "What the layers start with, if not config/.") String prefix,
      @Schema(description = "Delete the keys that only the target has.") boolean replace,
      @Schema(description = "Instead of the source's keys: these effective properties.")
          List<String> properties,
      @Schema(description = "Keys of the target that stay as they are.") List<String> excludedKeys,
      @Schema(description = "The name of the draft.") String draft,
      String message,
      @Schema(description = "Fail unless the changes are those of this preview.") String previewId,
      @Schema(description = "Create no draft.") boolean preview)
      implements JsonRequest {}

  /** The response to a promotion. */
  public record PromotionResult(
      @Schema(description = "The revision at which the keys have the promoted values.")
          long revision,
      List<PromotionChange> changes,
      @Schema(description = "The keys that are left out because they hold secrets.")
          List<String> secretKeys,
      @Schema(description = "The keys that are left out because a lease holds them.")
          List<String> leasedKeys,
      List<String> notes,
      List<String> warnings,
      @Schema(description = "The keys whose order one revision would reverse.")
          String orderConflict,
      @Schema(description = "Whether the changes must be written in one revision.") boolean atomic,
      String previewId,
      @Schema(description = "Absent for a preview, and if nothing changes.") String draft,
      String draftId,
      @Schema(description = "Absent if there is no draft.") Boolean needsApproval) {}

  /** The change of one key in the target. */
  public record PromotionChange(
      String key,
      @Schema(description = "The key whose value it gets. Absent if it is deleted.") String source,
      long sourceRevision,
      @Schema(
              description =
                  "With properties, or if the source has a temporary change: the value, which may be one entry of the source.")
          String value,
      String contentType,
      @Schema(description = "Whether it changes only so that the right key sets a property.")
          boolean required) {
    static PromotionChange of(PromotedKey one) {
      return new PromotionChange(
          one.getKey().toStringUtf8(),
          emptyToNull(one.getSource().toStringUtf8()),
          one.getSourceRevision(),
          one.hasValue() ? one.getValue() : null,
          emptyToNull(one.getContentType()),
          one.getRequired());
    }
  }

  @Inject Exchange exchange;

  @POST
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "promoteLayer",
      summary = "Create a draft that gives one layer the values of another, without the secrets")
  public CompletionStage<PromotionResult> promote(NewPromotion given) {
    PromotionRequest.Builder request =
        PromotionRequest.newBuilder()
            .setSource(nullToEmpty(given.source))
            .setTarget(nullToEmpty(given.target))
            .setReplace(given.replace)
            .addAllProperties(JsonRequest.all(given.properties))
            .addAllExcludedKeys(JsonRequest.all(given.excludedKeys))
            .setDraft(nullToEmpty(given.draft))
            .setMessage(nullToEmpty(given.message))
            .setPreviewId(nullToEmpty(given.previewId))
            .setPreview(given.preview);
    if (given.prefix != null) {
      request.setPrefix(given.prefix);
    }
    return exchange
        .call(ApplicationsGrpc.getPromoteMethod(), request.build())
        .thenApply(
            done ->
                new PromotionResult(
                    done.getHeader().getRevision(),
                    done.getChangesList().stream().map(PromotionChange::of).toList(),
                    List.copyOf(done.getSecretKeysList()),
                    done.getLeasedKeysList().stream().map(ByteString::toStringUtf8).toList(),
                    List.copyOf(done.getNotesList()),
                    List.copyOf(done.getWarningsList()),
                    emptyToNull(done.getOrderConflict()),
                    done.getAtomic(),
                    done.getPreviewId(),
                    emptyToNull(done.getDraft()),
                    emptyToNull(done.getDraftId()),
                    done.getDraft().isEmpty() ? null : done.getNeedsApproval()));
  }
}
