package io.holdfast.server.configuration.change.usecase;

import com.google.common.collect.Sets;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.approval.ApprovalRules;
import io.holdfast.server.configuration.change.approval.ChosenBranches;
import io.holdfast.server.configuration.change.approval.DeadlineEffect;
import io.holdfast.server.configuration.change.approval.DeadlineEffect.Pending;
import io.holdfast.server.configuration.change.approval.DeadlineEffect.Unseen;
import io.holdfast.server.configuration.change.approval.WrittenKeys;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Refuses writes that would make the automatic undo of a temporary change bypass an approval rule.
 * That is the case if the undo would then give a protected profile a value that nobody has
 * approved, or could no longer restore the previous values. An accepted write is applied only if
 * the keys that this check has read are unchanged. Thread-safe.
 */
final class DeadlineGuard implements WriteCheck {
  private static final int ATTEMPTS_MAX = 100;

  private final StepRunner steps;
  private final Turns turns = new Turns();

  DeadlineGuard(StepRunner steps) {
    this.steps = steps;
  }

  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest request, Next next) {
    return request.command() instanceof Operation write
            && !request.requester().has(Exemption.DEADLINE)
            && steps.index().mayHaveDeadlines()
            && !steps.gate().rules().activeKeysNear(WrittenKeys.of(write)).isEmpty()
        ? attempt(request, next, 1)
        : next.proceed(request);
  }

  /** Proposes a write, and retries it after a concurrent change. Retries run one at a time. */
  private CompletionStage<Response<CommandResult>> attempt(
      WriteRequest request, Next next, int number) {
    if (number > ATTEMPTS_MAX) {
      return CompletableFuture.failedStage(EtcdError.TOO_MANY_REQUESTS.asException());
    }
    return (number == 1 ? propose(request, next) : turns.take("", () -> propose(request, next)))
        .exceptionallyCompose(
            failure ->
                StepRunner.isOvertaken(failure)
                        && request.precondition().holdsIn(steps.member().store())
                    ? attempt(request, next, number + 1)
                    : CompletableFuture.failedStage(failure));
  }

  private CompletionStage<Response<CommandResult>> propose(WriteRequest request, Next next) {
    return steps
        .clientWork()
        .run(request.caller(), request::isGone, view -> decide(request, view))
        .thenCompose(read -> next.proceed(request.onlyIf(read)));
  }

  /**
   * Throws DRAFT_CONFLICT if the write must be refused. Otherwise returns the precondition that the
   * keys read for this check are unchanged.
   */
  private Precondition decide(WriteRequest request, StoreView stored) {
    Operation write = (Operation) request.command();
    StoreView view = request.preview().map(preview -> preview.over(stored)).orElse(stored);
    RolloutReader reader = new RolloutReader(stored);
    List<Summary> near =
        steps.index().withDeadline(reader).stream()
            .filter(one -> TemporaryChanges.isNear(one, write, steps.gate().rules()))
            .toList();
    List<Pending> pending = new TemporaryChanges(steps, reader).pendingAmong(near);
    if (pending.isEmpty()) {
      return Precondition.NONE;
    }
    ChosenBranches chosen = ChosenBranches.of(write, view);
    DeadlineEffect effect = new DeadlineEffect(steps.effects(), view);
    Rollout first = pending.get(0).rollout();
    Permissions writer = steps.permissions(request.requester().viewer());
    ApprovalRules rules = steps.gate().rules();
    Optional<StoreException> refusal =
        steps
            .effects()
            .withinLimits(
                () ->
                    effect
                        .blockedBy(chosen.write(), pending, rules)
                        .map(one -> blocking(one, writer))
                        .or(
                            () ->
                                effect
                                    .of(chosen.write(), pending, rules)
                                    .map(one -> refusal(one, writer))))
            .orElseGet(
                () ->
                    Optional.of(
                        refusal(new Unseen(first, first.place(), Optional.empty()), writer)));
    if (refusal.isPresent()) {
      throw refusal.get();
    }
    return Precondition.unchanged(Sets.union(chosen.read(), effect.layers()), reader.revision());
  }

  private static StoreException blocking(Rollout temporary, Permissions writer) {
    return untilDeadline(
        temporary,
        deadlineOf(temporary, writer)
            + " could not restore its values in the edited document, which is invalid or has rewritten their lines");
  }

  private static String deadlineOf(Rollout temporary, Permissions writer) {
    return "the deadline of "
        + (writer.maySee(temporary) ? temporary.title() : "a temporary change");
  }

  private static StoreException refusal(Unseen unseen, Permissions writer) {
    Rollout temporary = unseen.rollout();
    ApplicationKeys application = unseen.application();
    boolean readable = writer.may(KeyRange.prefix(application.target()), AccessKind.READ);
    String deadline = deadlineOf(temporary, writer);
    if (unseen.property().isEmpty()) {
      return untilDeadline(
          temporary,
          "the layers or their temporary changes are too many to check what a protected profile gets at "
              + deadline);
    }
    String property =
        readable
            ? Texts.shortened(unseen.property().get())
                + " in a protected profile of "
                + Texts.shortened(application.application())
            : "a property of a protected profile";
    return untilDeadline(
        temporary,
        unseen.stays()
            ? deadline + " would no longer restore " + property
            : "at " + deadline + ", " + property + " could get a value that no approver has seen");
  }

  private static StoreException untilDeadline(Rollout temporary, String cause) {
    return new StoreException(
        EtcdError.DRAFT_CONFLICT,
        cause
            + "; wait until "
            + temporary.draft().deadline().describeDue()
            + ", or first revert the temporary change or cancel its deadline");
  }
}
