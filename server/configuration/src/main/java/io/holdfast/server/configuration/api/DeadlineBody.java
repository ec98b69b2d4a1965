package io.holdfast.server.configuration.api;

import static com.google.common.base.Strings.emptyToNull;

import io.holdfast.api.holdfastpb.DeadlineInfo;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The deadline of a temporary change in a response. Null fields are left out. */
@Schema(name = "Deadline")
public record DeadlineBody(
    @Schema(description = "How long after the publication the change is undone.")
        double durationSeconds,
    @Schema(
            description = "The leader retries a failing restore.",
            enumeration = {"unpublished", "pending", "failing", "restored", "cancelled"})
        String state,
    @Schema(format = "date-time") String dueAt,
    @Schema(description = "Why the restore fails, what it has left, or who has cancelled it.")
        String detail,
    @Schema(description = "Who waits for an approval to cancel it.") String cancelRequestedBy,
    @Schema(description = "Only with an application's properties: NAME@ID.") String rollout,
    @Schema(description = "Only with an application's properties: those that it will change.")
        List<String> properties) {

  public static DeadlineBody of(DeadlineInfo info) {
    return new DeadlineBody(
        info.getDurationMillis() / 1000.0,
        info.getState(),
        Fields.time(info.getDueMillis()),
        emptyToNull(info.getDetail()),
        emptyToNull(info.getCancelRequestedBy()),
        emptyToNull(info.getRollout()),
        info.getRollout().isEmpty() ? null : List.copyOf(info.getPropertiesList()));
  }
}
