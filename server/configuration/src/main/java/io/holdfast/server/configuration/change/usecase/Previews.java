package io.holdfast.server.rollout.usecase;

import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.rollout.Change;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.service.Extensions;
import io.holdfast.server.service.PlanService;
import io.holdfast.server.service.Preview;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.SecretService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reports what a write, a new draft or the start of a stored one would do (docs/adr/0078). */
public final class Previews {
  /**
   * The changes to preview, as sent in the {@code PreviewRequest} of previews.proto.
   *
   * @param assumed transactions to treat as already written; nothing is reported about them
   * @param revisions the transactions to preview, in order
   * @param draft if present, each of those transactions is checked as the creation of this draft
   * @param storedDraft the name of a stored draft to preview instead of the revisions, or empty
   * @param usage if a preview is split into several requests, how much of each quota the earlier
   *     ones would use
   * @param sizeBytes the size of the encoded request
   */
  public record Request(
      List<List<Change>> assumed,
      List<List<Change>> revisions,
      Optional<NewDraft> draft,
      String storedDraft,
      PlanService.Options options,
      Map<String, Long> usage,
      long sizeBytes) {}

  private final StepRunner steps;
  private final Extensions extensions;

  Previews(StepRunner steps, Extensions extensions) {
    this.steps = steps;
    this.extensions = extensions;
  }

  /**
   * Runs a preview. Like a real write, it gives up the shared worker threads between its checks, so
   * that other users' requests can run.
   */
  public CompletionStage<Response<Preview>> preview(
      Requester who, Request request, Optional<ResponseMemory> memory) {
    PlanService plans = extensions.get(PlanService.class);
    return steps
        .clientWork()
        .admit(
            who.caller(),
            request.sizeBytes,
            () ->
                steps
                    .clientWork()
                    .respond(
                        who.caller(),
                        memory,
                        store ->
                            new PreviewRun(steps, who, request, extensions.get(SecretService.class))
                                .prepare(new RolloutReader(store), plans))
                    .thenCompose(PreviewRun::passChain));
  }
}
