package io.holdfast.server.configuration.api.history;

import static com.google.common.base.Strings.emptyToNull;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.HistoryEntry;
import io.holdfast.api.holdfastpb.HistoryGrpc;
import io.holdfast.api.holdfastpb.HistoryListRequest;
import io.holdfast.api.holdfastpb.HistoryScope;
import io.holdfast.api.holdfastpb.KeyChange;
import io.holdfast.api.holdfastpb.RollbackRequest;
import io.holdfast.api.holdfastpb.RollbackResponse;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.configuration.api.Fields;
import io.holdfast.server.configuration.api.Plan;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.rest.v1.BatchResource;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/**
 * Serves an application's history (who changed which properties), and the writes that roll it back.
 */
@Path("/application-history")
@RequestScoped
public class ApplicationHistoryResource {
  private static final String PREFIX = "What the layers start with; config/ if omitted.";
  private static final String PROFILE = "Only what this profile reads.";
  private static final String REVEAL = "Include the values of secrets among the properties.";

  /** One page of an application's history. */
  public record ApplicationHistory(
      long revision,
      @Schema(description = "The newest first.") List<ApplicationChange> entries,
      @Schema(description = "The parameter before for the next page. Absent on the last one.")
          Long before,
      @Schema(description = "What was left out, and why.") List<String> notes) {}

  /** The changes of one revision. */
  public record ApplicationChange(
      long revision,
      @Schema(format = "date-time") String time,
      @Schema(description = "Absent without authentication.") String user,
      String message,
      @Schema(description = "Such as a rollout, or the end of a lease.") String origin,
      @Schema(description = "The first 20 keys whose value changed.") List<String> keys,
      @Schema(description = "The layers that it changed, which may be shared ones.")
          List<String> layers,
      List<Plan.Profile> profiles,
      @Schema(description = "Such as a document that became invalid.") List<String> problems,
      @Schema(description = "Whether it changed the list of named shared layers instead of keys.")
          boolean sharedLayersChanged) {}

  /** The writes that restore the properties of a revision. */
  public record ApplicationRollback(
      long revision,
      @Schema(description = "For a batch or a draft. It includes the values of secrets.")
          List<BatchResource.Change> changes,
      List<Plan.Profile> profiles,
      @Schema(description = "What is not rolled back, and why.") List<String> notes,
      @Schema(
              description =
                  "Only with undo, if later revisions have changed the same layers: the keys whose later change is reverted too.")
          List<String> changedLater) {}

  @Inject Exchange exchange;

  @GET
  @Operation(operationId = "getApplicationHistory", summary = "List an application's changes")
  public CompletionStage<ApplicationHistory> list(
      @QueryParam("application") @Parameter(required = true) String application,
      @QueryParam("prefix") @Parameter(description = PREFIX) String prefix,
      @QueryParam("profile") @Parameter(description = PROFILE) String profile,
      @QueryParam("before")
          @DefaultValue("0")
          @Parameter(description = "Only entries below this revision.")
          long before,
      @QueryParam("limit") @DefaultValue("20") @Parameter(description = "At most 100.") long limit,
      @QueryParam("reveal") @DefaultValue("false") @Parameter(description = REVEAL)
          boolean reveal) {
    HistoryListRequest request =
        HistoryListRequest.newBuilder()
            .setScope(scope(prefix, application, profile))
            .setBefore(before)
            .setLimit((int) Math.min(limit, Integer.MAX_VALUE))
            .setReveal(reveal)
            .build();
    return exchange
        .call(HistoryGrpc.getListMethod(), request)
        .thenApply(
            page ->
                new ApplicationHistory(
                    page.getHeader().getRevision(),
                    page.getEntriesList().stream().map(ApplicationHistoryResource::entry).toList(),
                    page.getBefore() == 0 ? null : page.getBefore(),
                    List.copyOf(page.getNotesList())));
  }

  @GET
  @Path("/rollback")
  @Operation(
      operationId = "getApplicationRollback",
      summary = "Get the changes that restore an application's properties",
      description = "Nothing is written.")
  public CompletionStage<ApplicationRollback> rollback(
      @QueryParam("application") @Parameter(required = true) String application,
      @QueryParam("revision") @DefaultValue("0") @Parameter(required = true) long revision,
      @QueryParam("prefix") @Parameter(description = PREFIX) String prefix,
      @QueryParam("profile") @Parameter(description = PROFILE) String profile,
      @QueryParam("layerOnly")
          @DefaultValue("false")
          @Parameter(description = "With profile: restore only its own layer.")
          boolean layerOnly,
      @QueryParam("undo")
          @DefaultValue("false")
          @Parameter(
              description =
                  "Take back only this revision, also in the shared layers that the caller may write.")
          boolean undo,
      @QueryParam("reveal") @DefaultValue("false") @Parameter(description = REVEAL)
          boolean reveal) {
    RollbackRequest request =
        RollbackRequest.newBuilder()
            .setScope(scope(prefix, application, profile))
            .setRevision(revision)
            .setLayerOnly(layerOnly)
            .setUndo(undo)
            .setReveal(reveal)
            .build();
    return exchange
        .call(HistoryGrpc.getPlanRollbackMethod(), request)
        .thenApply(ApplicationHistoryResource::rollback);
  }

  private static HistoryScope scope(String prefix, String application, String profile) {
    return HistoryScope.newBuilder()
        .setPrefix(Objects.requireNonNullElse(prefix, Layer.DEFAULT_ROOT))
        .setApplication(Fields.required("application", application))
        .setProfile(Objects.requireNonNullElse(profile, ""))
        .build();
  }

  static ApplicationChange entry(HistoryEntry entry) {
    return new ApplicationChange(
        entry.getRevision(),
        Fields.time(entry.getTimeMillis()),
        emptyToNull(entry.getUser()),
        emptyToNull(entry.getMessage()),
        emptyToNull(entry.getOrigin()),
        List.copyOf(entry.getKeysList()),
        List.copyOf(entry.getLayersList()),
        Plan.Application.of(entry.getChanges()).profiles(),
        List.copyOf(entry.getChanges().getProblemsList()),
        entry.getSharedLayersChanged());
  }

  private static ApplicationRollback rollback(RollbackResponse plan) {
    List<KeyChange> changes =
        plan.getStepsList().stream().flatMap(step -> step.getChangesList().stream()).toList();
    if (plan.getStepsCount() > 1) {
      throw Problem.badRequest(
          "several-revisions",
          "One revision cannot restore the properties: "
              + plan.getConflicts()
              + ". Use holdfast config rollback --in-steps.");
    } else if (!changes.stream().allMatch(change -> change.getKey().isValidUtf8())) {
      throw Problem.badRequest(
          "binary-key", "A key to restore is not UTF-8. Use holdfast config rollback.");
    }
    return new ApplicationRollback(
        plan.getHeader().getRevision(),
        changes.stream().map(ApplicationHistoryResource::change).toList(),
        Plan.Application.of(plan.getChanges()).profiles(),
        List.copyOf(plan.getNotesList()),
        plan.getLayersChangedLater()
            ? plan.getKeysChangedLaterList().stream().map(ByteString::toStringUtf8).toList()
            : null);
  }

  private static BatchResource.Change change(KeyChange change) {
    String key = change.getKey().toStringUtf8();
    if (!change.hasPut()) {
      return new BatchResource.Change(key, change.getModRevision(), null, null, true, null, null);
    }
    ByteString value = change.getPut().getValue();
    boolean text = value.isValidUtf8();
    return new BatchResource.Change(
        key,
        change.getModRevision(),
        text ? value.toStringUtf8() : null,
        text ? null : Base64.getEncoder().encodeToString(value.toByteArray()),
        null,
        emptyToNull(change.getPut().getContentType().toStringUtf8()),
        null);
  }
}
