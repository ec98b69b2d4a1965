package io.holdfast.server.configuration.api.rollout;

import com.google.common.base.Strings;
import io.holdfast.api.holdfastpb.StatusInfo;
import io.holdfast.api.holdfastpb.StatusLabel;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** A rollout's state for people. Only a get and a list include what the instances run. */
@Schema(name = "RolloutStatus")
public record StatusBody(
    Label label,
    @Schema(description = "One line, which changes only when the rollout progresses.")
        String summary,
    @Schema(
            description =
                "Further lines, such as the names of the instances that wait for a restart.")
        List<String> remarks,
    @Schema(description = "Up to 10 changed properties that have not taken effect.")
        List<String> problems) {

  /** A state in a few words. */
  @Schema(name = "StatusLabel")
  public record Label(
      String text, @Schema(enumeration = {"good", "busy", "warning", "bad"}) String level) {
    static Label of(StatusLabel label) {
      return new Label(label.getText(), Strings.emptyToNull(label.getLevel()));
    }
  }

  public static StatusBody of(StatusInfo status) {
    return new StatusBody(
        Label.of(status.getLabel()),
        status.getSummary(),
        List.copyOf(status.getRemarksList()),
        List.copyOf(status.getProblemsList()));
  }
}
