package io.holdfast.server.rollout.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.usecase.DraftService;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.node.Proposal;
import io.holdfast.server.rollout.Change;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.Texts;
import io.holdfast.server.rollout.Value;
import io.holdfast.server.rollout.usecase.RolloutUseCases.ChangeSet;
import io.holdfast.server.rollout.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Status;
import io.holdfast.server.schema.Write;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Gives other features the drafts and approval rules. */
record SharedDrafts(StepRunner steps, RolloutUseCases rollouts) implements DraftService {
  private static final int NAMED_MAX = 50;

  @Override
  public List<Rule> rules(StoreView store, Caller caller) {
    return new Queries(steps, new RolloutReader(store), steps.permissions(caller))
        .rules().stream().map(rule -> new Rule(rule.prefix(), rule.approverRole())).toList();
  }

  @Override
  public List<PendingRestore> pendingRestores(
      StoreView store, Caller caller, ApplicationKeys application) {
    return new TemporaryChanges(steps, new RolloutReader(store))
        .restoresOf(application, steps.permissions(caller));
  }

  @Override
  public CompletionStage<?> requireApproval(Caller caller, Rule rule) {
    steps.member().applier().auth().checkRoot(caller);
    return rollouts.changeRule(caller, rule.prefix(), Optional.of(rule.approverRole()));
  }

  @Override
  public CompletionStage<Response<Created>> create(Requester who, Proposal proposal) {
    NewDraft draft =
        new NewDraft(
            proposal.name(),
            proposal.application().target(),
            proposal.message(),
            false,
            note(proposal.leftOut()));
    List<Change> changes = proposal.writes().stream().map(SharedDrafts::change).toList();
    return rollouts
        .create(who, draft, new ChangeSet(0, 0, changes))
        .thenApply(response -> response.map(SharedDrafts::created));
  }

  private static String note(List<String> leftOut) {
    if (leftOut.isEmpty()) {
      return "";
    }
    return "the promotion has left out these keys, because they hold secrets: "
        + leftOut.stream().limit(NAMED_MAX).map(Texts::shortened).collect(Collectors.joining(", "))
        + (leftOut.size() > NAMED_MAX ? " and " + (leftOut.size() - NAMED_MAX) + " more" : "");
  }

  private static Change change(Write write) {
    return new Change(
        Key.of(write.key().toByteArray()),
        Optional.empty(),
        write.value().map(one -> new Value(one.value(), Octets.utf8(one.contentType().orElse("")))),
        OptionalLong.of(write.modRevision()));
  }

  private static Created created(Status status) {
    Rollout draft = status.rollout();
    return new Created(
        draft.title() + "@" + draft.environment(), status.draftId(), status.needsApproval());
  }
}
