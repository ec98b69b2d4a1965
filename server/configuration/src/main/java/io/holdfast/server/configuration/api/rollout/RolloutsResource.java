package io.holdfast.server.configuration.api.rollout;

import static com.google.common.base.Strings.nullToEmpty;

import io.grpc.MethodDescriptor;
import io.holdfast.api.holdfastpb.CreateDraftRequest;
import io.holdfast.api.holdfastpb.DraftDiffRequest;
import io.holdfast.api.holdfastpb.DraftPlanRequest;
import io.holdfast.api.holdfastpb.PlanOptions;
import io.holdfast.api.holdfastpb.RejectRequest;
import io.holdfast.api.holdfastpb.RolloutAbortRequest;
import io.holdfast.api.holdfastpb.RolloutListRequest;
import io.holdfast.api.holdfastpb.RolloutOptionsRequest;
import io.holdfast.api.holdfastpb.RolloutRequest;
import io.holdfast.api.holdfastpb.RolloutResponse;
import io.holdfast.api.holdfastpb.RolloutRevertRequest;
import io.holdfast.api.holdfastpb.RolloutStartRequest;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.server.configuration.api.Plan;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.PercentText;
import io.holdfast.server.rest.v1.Masks;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;

/** Creates, reads and deletes drafts, and controls their rollouts. */
@Path("/rollouts")
@RequestScoped
public class RolloutsResource {
  /** The response that lists drafts and rollouts. */
  public record Rollouts(
      @Schema(
              description =
                  "The newest first: 1,000 of each environment of a target, or 1,000 in all.")
          List<Rollout> rollouts) {}

  @Inject Exchange exchange;

  @GET
  @Operation(operationId = "listRollouts", summary = "List drafts and rollouts")
  public CompletionStage<Rollouts> list(
      @QueryParam("target")
          @Parameter(description = "An application's prefix, such as config/shop/.")
          String target,
      @QueryParam("review")
          @DefaultValue("false")
          @Parameter(description = "Set needsApproval, mayApprove and inInbox, and find conflicts.")
          boolean review,
      @QueryParam("reaching")
          @DefaultValue("false")
          @Parameter(
              description =
                  "With target: also those of the shared layers and of wider targets that reach it.")
          boolean reaching) {
    RolloutListRequest request =
        RolloutListRequest.newBuilder()
            .setTarget(nullToEmpty(target))
            .setReview(review)
            .setReaching(reaching)
            .build();
    return exchange
        .call(RolloutsGrpc.getListMethod(), request)
        .thenApply(
            found -> new Rollouts(found.getRolloutsList().stream().map(Rollout::of).toList()));
  }

  @POST
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "createDraft",
      summary = "Create a draft",
      description = "No instance sees its changes until it is started.")
  public CompletionStage<Rollout> create(Requests.NewDraft draft) {
    Double seconds = draft.durationSeconds();
    return change(
        seconds == null
            ? RolloutsGrpc.getCreateDraftMethod()
            : RolloutsGrpc.getCreateTemporaryDraftMethod(),
        CreateDraftRequest.newBuilder()
            .setName(nullToEmpty(draft.name()))
            .setTarget(nullToEmpty(draft.target()))
            .setMessage(nullToEmpty(draft.message()))
            .setChanges(Requests.changeSet(draft.upload(), draft.changes()))
            .setReplace(draft.replace())
            .setDurationMillis(seconds == null ? 0 : Requests.millis("durationSeconds", seconds))
            .build());
  }

  @GET
  @Path("/{name}")
  @Operation(
      operationId = "getRollout",
      summary = "Get a draft or rollout, with its instances and conflicts")
  public CompletionStage<Rollout> get(@PathParam("name") String name) {
    return exchange
        .call(RolloutsGrpc.getGetMethod(), named(name, null))
        .thenApply(found -> Rollout.withInstances(found.getRollout()));
  }

  @DELETE
  @Path("/{name}")
  @Operation(operationId = "deleteRollout", summary = "Delete a draft, or a rollout that has ended")
  @APIResponse(responseCode = "204", description = "It was deleted.")
  public CompletionStage<Response> delete(
      @PathParam("name") String name,
      @QueryParam("draftId") @Parameter(description = Requests.DRAFT_ID) String draftId) {
    return exchange
        .call(RolloutsGrpc.getDeleteMethod(), named(name, draftId))
        .thenApply(done -> Response.noContent().build());
  }

  @GET
  @Path("/{name}/changes")
  @Operation(
      operationId = "listDraftChanges",
      summary = "List the changes of a draft, with old and new values")
  @Parameter(ref = Masks.HEADER)
  public CompletionStage<DraftChanges> changes(
      @PathParam("name") String name,
      @QueryParam("draftId") @Parameter(description = Requests.DRAFT_ID) String draftId,
      @QueryParam("page") @DefaultValue("0") @Parameter(description = "The page, from 0.") int page,
      @QueryParam("reveal")
          @DefaultValue("false")
          @Parameter(description = "Include the values of secrets.")
          boolean reveal) {
    DraftDiffRequest request =
        DraftDiffRequest.newBuilder()
            .setName(name)
            .setDraftId(nullToEmpty(draftId))
            .setPart(page)
            .setReveal(reveal)
            .build();
    return exchange
        .call(RolloutsGrpc.getDiffMethod(), request)
        .thenApply(
            found ->
                DraftChanges.of(
                    found,
                    page + 1 < found.getParts() ? linkAfter(request, found.getDraftId()) : null))
        .thenCompose(changes -> changes.with(new Masks(exchange)));
  }

  private String linkAfter(DraftDiffRequest request, String draftId) {
    return exchange.linkNext(
        "/rollouts/"
            + PercentText.encode(request.getName())
            + "/changes?draftId="
            + draftId
            + "&page="
            + (request.getPart() + 1)
            + (request.getReveal() ? "&reveal=true" : ""));
  }

  @GET
  @Path("/{name}/plan")
  @Operation(
      operationId = "getDraftPlan",
      summary = "List the properties that a draft would change, or that a rollout changed")
  public CompletionStage<Plan> plan(
      @PathParam("name") String name,
      @QueryParam("draftId") @Parameter(description = Requests.DRAFT_ID) String draftId,
      @QueryParam("after") @Parameter(description = "The next of the previous page.") String after,
      @QueryParam("reveal")
          @DefaultValue("false")
          @Parameter(description = "Include the values of secrets.")
          boolean reveal) {
    DraftPlanRequest request =
        DraftPlanRequest.newBuilder()
            .setName(name)
            .setDraftId(nullToEmpty(draftId))
            .setOptions(PlanOptions.newBuilder().setAfter(nullToEmpty(after)).setReveal(reveal))
            .build();
    return exchange.call(RolloutsGrpc.getPlanMethod(), request).thenApply(Plan::of);
  }

  @POST
  @Path("/{name}/reject")
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "rejectDraft",
      summary = "Reject another user's draft",
      description = "It cannot start until it is approved or replaced.")
  public CompletionStage<Rollout> reject(
      @PathParam("name") String name, Requests.RejectedDraft rejected) {
    return change(
        RolloutsGrpc.getRejectMethod(),
        RejectRequest.newBuilder()
            .setName(name)
            .setDraftId(nullToEmpty(rejected.draftId()))
            .setMessage(nullToEmpty(rejected.message()))
            .build());
  }

  @POST
  @Path("/{name}/approve")
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "approveDraft",
      summary = "Approve another user's draft",
      description = "It needs the draftId that you have reviewed.")
  @RequestBody(required = false)
  public CompletionStage<Rollout> approve(
      @PathParam("name") String name, Requests.ReviewedDraft body) {
    return change(RolloutsGrpc.getApproveMethod(), named(name, body.draftId()));
  }

  @POST
  @Path("/{name}/cancel-deadline")
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "cancelDeadline",
      summary = "Make a temporary change permanent",
      description =
          "Under an approval rule, the first request only asks for that, and one by an approver grants it.")
  @RequestBody(required = false)
  public CompletionStage<Rollout> cancelDeadline(
      @PathParam("name") String name, Requests.ReviewedDraft body) {
    return change(RolloutsGrpc.getCancelDeadlineMethod(), named(name, body.draftId()));
  }

  @POST
  @Path("/{name}/start")
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "startRollout",
      summary = "Publish a draft, at once or in stages",
      description = "The response does not wait for the stages.")
  @RequestBody(required = false)
  public CompletionStage<Rollout> start(@PathParam("name") String name, Requests.RolloutPlan plan) {
    RolloutStartRequest start =
        RolloutStartRequest.newBuilder()
            .setName(name)
            .setDraftId(nullToEmpty(plan.draftId()))
            .setStages(nullToEmpty(plan.stages()))
            .setBakeMillis(Requests.millis("bakeSeconds", plan.bakeSeconds()))
            .setReportTimeoutMillis(
                Requests.millis("reportTimeoutSeconds", plan.reportTimeoutSeconds()))
            .setIgnoreAlerts(plan.ignoreAlerts())
            .build();
    boolean automatic = plan.restart() || plan.allowDowntime();
    if (!automatic && !plan.requireTried() && plan.startTimeoutSeconds() == 0) {
      return change(RolloutsGrpc.getStartMethod(), start);
    }
    return change(
        RolloutsGrpc.getStartWithOptionsMethod(),
        RolloutOptionsRequest.newBuilder()
            .setStart(start)
            .setRestart(plan.restart())
            .setAutomatic(automatic)
            .setAllowDowntime(plan.allowDowntime())
            .setRequireTried(plan.requireTried())
            .setStartTimeoutMillis(
                Requests.millis("startTimeoutSeconds", plan.startTimeoutSeconds()))
            .build());
  }

  @POST
  @Path("/{name}/pause")
  @Consumes(ContentTypes.JSON)
  @Operation(operationId = "pauseRollout", summary = "Stop the bake time and further stages")
  @RequestBody(required = false)
  public CompletionStage<Rollout> pause(
      @PathParam("name") String name, Requests.ReviewedDraft body) {
    return change(RolloutsGrpc.getPauseMethod(), named(name, body.draftId()));
  }

  @POST
  @Path("/{name}/resume")
  @Consumes(ContentTypes.JSON)
  @Operation(operationId = "resumeRollout", summary = "Continue a paused rollout")
  @RequestBody(required = false)
  public CompletionStage<Rollout> resume(
      @PathParam("name") String name, Requests.ReviewedDraft body) {
    return change(RolloutsGrpc.getResumeMethod(), named(name, body.draftId()));
  }

  @POST
  @Path("/{name}/promote")
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "promoteRollout",
      summary = "Write the changes now, skipping the remaining stages")
  @RequestBody(required = false)
  public CompletionStage<Rollout> promote(
      @PathParam("name") String name, Requests.ReviewedDraft body) {
    return change(RolloutsGrpc.getPromoteMethod(), named(name, body.draftId()));
  }

  @POST
  @Path("/{name}/abort")
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "abortRollout",
      summary = "Return the selected instances to the stored values")
  @RequestBody(required = false)
  public CompletionStage<Rollout> abort(
      @PathParam("name") String name, Requests.AbortOptions body) {
    String reason = nullToEmpty(body.reason());
    return change(
        RolloutsGrpc.getAbortMethod(),
        RolloutAbortRequest.newBuilder().setName(name).setReason(reason).build());
  }

  @POST
  @Path("/{name}/revert")
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "revertRollout",
      summary = "Undo a completed rollout",
      description =
          "Returns a new draft, which is published at once unless it needs approval. If the rollout had restarts, the leader then restarts the instances again.")
  @RequestBody(required = false)
  public CompletionStage<Rollout> revert(
      @PathParam("name") String name, Requests.RevertOptions options) {
    return change(
        RolloutsGrpc.getRevertMethod(),
        RolloutRevertRequest.newBuilder()
            .setName(name)
            .setForce(options.force())
            .setNoRestart(options.noRestart())
            .setRestart(options.restart())
            .build());
  }

  private <Q> CompletionStage<Rollout> change(
      MethodDescriptor<Q, RolloutResponse> method, Q request) {
    return exchange.call(method, request).thenApply(done -> Rollout.of(done.getRollout()));
  }

  private static RolloutRequest named(String name, String draftId) {
    return RolloutRequest.newBuilder().setName(name).setDraftId(nullToEmpty(draftId)).build();
  }
}
