package io.holdfast.server.configuration.api.history;

import static com.google.common.base.Strings.emptyToNull;
import static com.google.common.base.Strings.nullToEmpty;

import io.holdfast.api.holdfastpb.ActivityEntry;
import io.holdfast.api.holdfastpb.ActivityGrpc;
import io.holdfast.api.holdfastpb.ActivityRequest;
import io.holdfast.api.holdfastpb.ActivityRollout;
import io.holdfast.server.configuration.api.Fields;
import io.holdfast.server.configuration.api.history.ApplicationHistoryResource.ApplicationChange;
import io.holdfast.server.configuration.api.rollout.StatusBody;
import io.holdfast.server.rest.http.Exchange;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/** The changes, rollouts and restarts of all applications that the caller may read. */
@Path("/activity")
@RequestScoped
public class ActivityResource {
  /** One page of the activity list. */
  public record ActivityList(
      long revision,
      @Schema(description = "The newest first. A page can end early, even without any.")
          List<ActivityItem> entries,
      @Schema(description = "The parameter pageToken for the next page. Absent on the last one.")
          String nextPageToken,
      @Schema(description = "Where the history no longer reaches back to the start of the period.")
          List<String> gaps,
      @Schema(description = "What the entries leave out, and why.") List<String> notes) {}

  /** What happened to one application in one revision. */
  public record ActivityItem(
      @Schema(enumeration = {"change", "rollout", "restart", "deletion"}) String kind,
      String prefix,
      String application,
      @Schema(description = "Only a published change has properties, and at most 20 of them.")
          ApplicationChange details,
      @Schema(description = "How many further changes of properties the history has.")
          int omittedChanges,
      @Schema(description = "Absent for a change.") ActivityItemRollout rollout,
      @Schema(description = "Absent unless a required approval was skipped.")
          ActivityItemSkip approvalSkipped,
      ActivityItemUndo undo) {}

  /** The record of a rollout or a restart. */
  public record ActivityItemRollout(
      String name,
      String draftId,
      @Schema(enumeration = {"running", "paused", "completed", "rolled-back"}) String state,
      StatusBody status,
      @Schema(
              description =
                  "Whether the leader has put it into its state, and not the entry's user.")
          boolean automatic,
      @Schema(format = "date-time", description = "When a temporary change will be undone.")
          String dueAt,
      @Schema(format = "date-time") String startedAt,
      @Schema(description = "Whether it was started with restarts.") boolean restart,
      @Schema(description = "Whether its instances are still being restarted.") boolean restarting,
      @Schema(description = "How many instances still wait for a restart.") int awaitingRestart,
      @Schema(description = "Why it was rolled back, or its restarts have stopped.")
          String reason) {}

  /** Who skipped a required approval, and why. */
  public record ActivityItemSkip(String user, String reason) {}

  /** How the caller can undo an entry. */
  public record ActivityItemUndo(
      @Schema(
              enumeration = {"revert", "abort", "rollback", "none"},
              description =
                  "Revert or abort the rollout, or write /application-history/rollback?undo=true.")
          String kind,
      @Schema(description = "Why there is none, or what to know first.") String note) {}

  @Inject Exchange exchange;

  /** Returns one page of the activity list. */
  @GET
  @Operation(
      operationId = "listActivity",
      summary = "List the changes, rollouts and restarts of all readable applications")
  public CompletionStage<ActivityList> list(
      @QueryParam("since")
          @Parameter(
              description =
                  "Start of the period: a duration before now (30m, 1h, 7d) or a timestamp with an"
                      + " offset.")
          String since,
      @QueryParam("until") @Parameter(description = "End of the period, in the same format.")
          String until,
      @QueryParam("limit") @DefaultValue("20") @Parameter(description = "At most 100.") long limit,
      @QueryParam("pageToken")
          @Parameter(description = "From the previous page. It includes the period.")
          String pageToken,
      @QueryParam("reveal")
          @DefaultValue("false")
          @Parameter(description = "Include the values of secrets.")
          boolean reveal) {
    ActivityRequest request =
        ActivityRequest.newBuilder()
            .setSince(moment(since))
            .setUntil(moment(until))
            .setLimit((int) Math.max(0, Math.min(limit, Integer.MAX_VALUE)))
            .setPageToken(nullToEmpty(pageToken))
            .setReveal(reveal)
            .build();
    return exchange
        .call(ActivityGrpc.getListMethod(), request)
        .thenApply(
            page ->
                new ActivityList(
                    page.getHeader().getRevision(),
                    page.getEntriesList().stream().map(ActivityResource::item).toList(),
                    emptyToNull(page.getNextPageToken()),
                    List.copyOf(page.getGapsList()),
                    List.copyOf(page.getNotesList())));
  }

  /**
   * Restores the plus sign of a time zone offset, which arrives as a space unless it was escaped.
   */
  private static String moment(String text) {
    return nullToEmpty(text).replace(' ', '+');
  }

  private static ActivityItem item(ActivityEntry entry) {
    return new ActivityItem(
        Fields.word(entry.getKind()),
        entry.getPrefix(),
        entry.getApplication(),
        ApplicationHistoryResource.entry(entry.getDetails()),
        entry.getOmittedChanges(),
        entry.hasRollout() ? rollout(entry.getRollout()) : null,
        entry.hasApprovalSkipped()
            ? new ActivityItemSkip(
                entry.getApprovalSkipped().getUser(),
                emptyToNull(entry.getApprovalSkipped().getReason()))
            : null,
        new ActivityItemUndo(
            Fields.word(entry.getUndo().getKind()), emptyToNull(entry.getUndo().getNote())));
  }

  private static ActivityItemRollout rollout(ActivityRollout rollout) {
    return new ActivityItemRollout(
        rollout.getName(),
        rollout.getDraftId(),
        rollout.getState().replace(' ', '-'),
        StatusBody.of(rollout.getStatus()),
        rollout.getAutomatic(),
        Fields.time(rollout.getDueMillis()),
        Instant.ofEpochMilli(rollout.getStartedMillis()).toString(),
        rollout.getRestart(),
        rollout.getRestarting(),
        rollout.getAwaitingRestart(),
        emptyToNull(rollout.getReason()));
  }
}
