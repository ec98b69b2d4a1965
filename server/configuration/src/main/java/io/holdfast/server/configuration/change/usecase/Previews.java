package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Preview;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.configuration.check.PlanService;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reports what a write, a new draft or the start of a stored one would do (docs/adr/0070). */
public record Previews(StepRunner steps) {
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

  /**
   * Runs a preview. Like a real write, it gives up the shared worker threads between its checks, so
   * that other users' requests can run.
   */
  public CompletionStage<Response<Preview>> preview(
      Requester who, Request request, Optional<ResponseMemory> memory) {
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
                        store -> prepare(who, request, new RolloutReader(store)))
                    .thenCompose(PreviewRun::passChain));
  }

  private PreviewRun prepare(Requester who, Request request, RolloutReader reader) {
    PlannerMasks masks = masks(who.caller(), reader);
    // The values of a stored draft are not in the keys by which the masks are decided.
    Caller planner =
        request.storedDraft().isEmpty() ? masks.auth().asPlanner(who.caller()) : who.caller();
    if (planner.equals(who.caller())) {
      return new PreviewRun(steps, who, request).prepare(reader);
    }
    return new PreviewRun(steps, who.by(planner), request).prepare(reader).editPlan(masks::mask);
  }

  /** Reads the keys under a prefix that the caller may read or plan, with their secrets masked. */
  public CompletionStage<Response<List<KeyValue>>> maskedKeys(
      Caller caller, String prefix, Optional<ResponseMemory> memory) {
    return steps
        .clientWork()
        .respond(
            caller,
            memory,
            store ->
                new Response<>(
                    steps.member().header(store.revision()),
                    masks(caller, new RolloutReader(store)).read(KeyRange.prefix(prefix))));
  }

  private PlannerMasks masks(Caller caller, RolloutReader reader) {
    return new PlannerMasks(steps.member().applier().auth(), caller, steps.secrets(), reader);
  }
}
