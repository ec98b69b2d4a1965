package io.holdfast.server.configuration.history;

import io.holdfast.api.holdfastpb.StatusInfo;
import io.holdfast.api.holdfastpb.StatusLabel;
import io.holdfast.server.configuration.change.usecase.Status;
import io.holdfast.server.configuration.change.usecase.StatusText;

/**
 * Converts a rollout's status to its messages, for the activity list and for the rollout itself.
 */
public final class StatusMessages {
  private StatusMessages() {}

  public static StatusInfo of(Status status) {
    StatusText text = new StatusText(status);
    return StatusInfo.newBuilder()
        .setLabel(of(text.label()))
        .setSummary(text.summary())
        .addAllRemarks(text.remarks())
        .addAllProblems(status.uptake().problems())
        .build();
  }

  public static StatusLabel of(StatusText.Label label) {
    return StatusLabel.newBuilder().setText(label.text()).setLevel(label.level()).build();
  }
}
