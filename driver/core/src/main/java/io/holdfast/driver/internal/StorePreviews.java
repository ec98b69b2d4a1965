package io.holdfast.driver.internal;

import io.holdfast.api.holdfastpb.PreviewRequest;
import io.holdfast.api.holdfastpb.PreviewResponse;
import io.holdfast.api.holdfastpb.PreviewsGrpc;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.admin.Previews;
import io.holdfast.driver.internal.wire.PlanMessages;
import io.holdfast.driver.internal.wire.PreviewMessages;
import io.holdfast.driver.rollout.KeyChange;
import java.util.ArrayList;
import java.util.List;

/** Implements {@link Previews} with gRPC calls to the store. */
record StorePreviews(AdministrativeCalls calls) implements Previews {
  private static final int BYTES_MAX = 32 << 20;

  @Override
  public Preview preview(List<List<KeyChange>> revisions, Preview.Options options) {
    return allPages(PreviewMessages.request(revisions, options), options.plan());
  }

  @Override
  public Preview ofDraft(String name, Plan.Options options) {
    return allPages(
        PreviewRequest.newBuilder().setStoredDraft(AdministrativeCalls.named("draft", name)),
        options);
  }

  private Preview allPages(PreviewRequest.Builder request, Plan.Options options) {
    List<PreviewResponse> pages = new ArrayList<>();
    Plan plan =
        PlanMessages.allPages(
            options,
            page -> {
              PreviewResponse response = send(request.setOptions(page).build());
              pages.add(response);
              return response.getPlan();
            });
    return PreviewMessages.preview(pages, plan);
  }

  private PreviewResponse send(PreviewRequest request) {
    int bytes = request.getSerializedSize();
    if (bytes > BYTES_MAX) {
      throw new HoldfastException(
          ErrorState.MESSAGE_TOO_LARGE,
          "the changes have " + bytes + " bytes, and one preview takes 32 MiB: split them");
    }
    return bytes <= PreviewMessages.PART_BYTES
        ? calls.read("previews.preview", PreviewsGrpc.getPreviewMethod(), request)
        : calls.readInParts(
            "previews.preview",
            PreviewsGrpc.getPreviewInPartsMethod(),
            PreviewMessages.parts(request.toByteString()));
  }
}
