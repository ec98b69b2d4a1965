package io.holdfast.server.configuration.api.rollout;

import static com.google.common.base.Strings.nullToEmpty;

import io.holdfast.api.holdfastpb.ChangeSet;
import io.holdfast.server.configuration.api.JsonRequest;
import io.holdfast.server.rest.v1.BatchResource;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The request bodies of this package. */
public final class Requests {
  static final String DRAFT_ID =
      "The request fails unless the draft has this ID, that is, unless it is the reviewed one.";
  private static final String CHANGES =
      "As in /api/v1/batch, but modRevision is optional, and a key keeps its lease.";
  private static final long SECONDS_MAX = Integer.MAX_VALUE;

  private Requests() {}

  /**
   * Identifies a large set of changes that is being uploaded in several requests. Each response
   * returns it, and the next request sends it back.
   */
  @Schema(
      description = "The parts uploaded so far, as /api/v1/uploads last returned them.",
      requiredProperties = {"id", "parts"})
  public record Upload(String id, int parts) {}

  /**
   * A request body with changes: one piece of a large upload, or the final piece, which is applied
   * together with the uploaded ones.
   */
  @Schema(additionalProperties = Schema.False.class)
  public record ChangeList(
      Upload upload, @Schema(description = CHANGES) List<BatchResource.Change> changes)
      implements JsonRequest {}

  /** The request body for creating a draft. */
  @Schema(
      requiredProperties = {"name", "target"},
      additionalProperties = Schema.False.class)
  public record NewDraft(
      String name,
      @Schema(description = "The application's prefix, such as config/shop/.") String target,
      String message,
      Upload upload,
      @Schema(description = CHANGES) List<BatchResource.Change> changes,
      @Schema(description = "Replace a draft or an ended rollout of that name.") boolean replace,
      @Schema(
              description =
                  "Restore the previous values this long after the publication; from 1 second to 30 days.")
          Double durationSeconds)
      implements JsonRequest {}

  /** The request body for approving a draft, or for pausing, resuming or promoting a rollout. */
  @Schema(additionalProperties = Schema.False.class)
  public record ReviewedDraft(@Schema(description = DRAFT_ID) String draftId)
      implements JsonRequest {}

  /** The request body for rejecting a draft. */
  @Schema(requiredProperties = "message", additionalProperties = Schema.False.class)
  public record RejectedDraft(
      @Schema(description = DRAFT_ID) String draftId,
      @Schema(description = "Why; up to 1,000 characters.") String message)
      implements JsonRequest {}

  /** The request body for starting a rollout. */
  @Schema(additionalProperties = Schema.False.class)
  public record RolloutPlan(
      @Schema(description = DRAFT_ID) String draftId,
      @Schema(description = "Such as 1,zone=a,50%@10m,100%. Omit it to publish at once.")
          String stages,
      @Schema(description = "For the stages without a bake time of their own.") double bakeSeconds,
      @Schema(description = "How long a selected instance may take to report. The default is 30.")
          double reportTimeoutSeconds,
      @Schema(
              description =
                  "The stages take only instances that start during them. The leader restarts those with holdfast.config.restart=exit.")
          boolean restart,
      @Schema(description = "With restart: the last ready instance may be restarted too.")
          boolean allowDowntime,
      @Schema(description = "Roll back if no instance of a stage has read a changed property.")
          boolean requireTried,
      @Schema(
              description =
                  "With restart: how long an instance may take to become ready. The default is 300.")
          double startTimeoutSeconds,
      @Schema(description = "Start despite the alerts that are firing now.") boolean ignoreAlerts)
      implements JsonRequest {}

  /** The request body for aborting a rollout. */
  @Schema(additionalProperties = Schema.False.class)
  public record AbortOptions(String reason) implements JsonRequest {}

  /** The request body for reverting a rollout. */
  @Schema(additionalProperties = Schema.False.class)
  public record RevertOptions(
      @Schema(description = "Overwrite keys that have changed since the rollout.") boolean force,
      @Schema(description = "Do not restart the instances, even if the rollout has restarted them.")
          boolean noRestart,
      @Schema(description = "Restart the instances, even if the rollout had no restarts.")
          boolean restart)
      implements JsonRequest {}

  /**
   * The request body for restarting the instances that still run with outdated values, and need a
   * restart to load the stored ones.
   */
  @Schema(requiredProperties = "layer", additionalProperties = Schema.False.class)
  public record RestartOptions(
      @Schema(description = "Selects the instances that read it, such as config/shop,prod/.")
          String layer,
      @Schema(description = "The last ready instance may be restarted too.") boolean allowDowntime,
      @Schema(description = "How long an instance may take to come back. The default is 300.")
          double startTimeoutSeconds)
      implements JsonRequest {}

  static ChangeSet changeSet(Upload upload, List<BatchResource.Change> changes) {
    ChangeSet.Builder set = ChangeSet.newBuilder();
    if (upload != null) {
      String id = nullToEmpty(upload.id);
      if (!id.matches("[0-9a-f]{1,16}") || upload.parts < 1) {
        throw JsonRequest.invalid("The field upload must be the last response of /api/v1/uploads.");
      }
      set.setUploadId(Long.parseUnsignedLong(id, 16)).setUploadedParts(upload.parts);
    }
    if (changes != null) {
      changes.forEach(change -> set.addChanges(BatchResource.keyChangeOf(change)));
    }
    return set.build();
  }

  static long millis(String field, double seconds) {
    if (seconds < 0 || seconds > SECONDS_MAX) {
      throw JsonRequest.invalid("The field " + field + " must be from 0 to " + SECONDS_MAX + ".");
    }
    return Math.round(seconds * 1000);
  }
}
