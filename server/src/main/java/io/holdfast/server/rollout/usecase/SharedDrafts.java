package io.holdfast.server.rollout.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.usecase.DraftService;
import io.holdfast.server.member.usecase.LayerRecord;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.node.Proposal;
import io.holdfast.server.rollout.Change;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutKeys;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.Summary;
import io.holdfast.server.rollout.Texts;
import io.holdfast.server.rollout.Value;
import io.holdfast.server.rollout.usecase.RolloutUseCases.ChangeSet;
import io.holdfast.server.rollout.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Status;
import io.holdfast.server.schema.Write;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Implements {@link DraftService}, through which other features use drafts and approval rules. */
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
  public Optional<String> obstacleToUses(
      StoreView store, ApplicationKeys before, ApplicationKeys after) {
    RolloutReader reader = new RolloutReader(store);
    Optional<ApplicationKeys> busy =
        Stream.of(List.of(after), before.named(), after.named())
            .flatMap(List::stream)
            .filter(owner -> steps.index().changing(reader, owner).anyMatch(Summary::isDriven))
            .findFirst();
    if (busy.isPresent()) {
      return Optional.of(busy.get().application() + " has a rollout in progress");
    }
    if (rules(store, Caller.CLUSTER).stream().noneMatch(rule -> rule.concerns(after))) {
      return Optional.empty();
    }
    // If the application has an approval rule, its list of shared layers may not change while a
    // temporary change is pending either. Undoing that change could expose a value from the new
    // shared layers that no approver has seen.
    return after.owners().stream()
        .filter(
            owner ->
                TemporaryChanges.pending(steps.index(), reader, owner)
                    .anyMatch(new TemporaryChanges(steps, reader)::awaitsRestore))
        .findFirst()
        .map(owner -> owner.application() + " has a temporary change that is not undone yet");
  }

  @Override
  public Optional<String> objectionToUses(
      Caller approver, ApplicationKeys application, LayerRecord.Proposal proposal) {
    return WaitingList.of(steps, application, proposal).objection(steps.permissions(approver));
  }

  @Override
  public CompletionStage<Optional<Long>> writeUses(
      Requester who, String root, long revision, List<Compare> conditions, List<Operation> writes) {
    List<Compare> all = new ArrayList<>(conditions);
    Stream.of(KeyRange.prefix(RolloutKeys.APPROVAL), KeyRange.prefix(RolloutKeys.ACTIVE + root))
        .forEach(
            keys ->
                all.add(
                    Compare.number(keys, Compare.Target.MOD, Compare.Relation.LESS, revision + 1)));
    Requester elevated =
        steps.permissions(who.caller()).elevated(who, false).with(Set.of(Exemption.LARGE));
    return steps
        .approved(elevated, new Command.Txn(all, writes, List.of()))
        .thenApply(
            done ->
                Optional.of(done.body())
                    .filter(CommandResult.Txn::succeeded)
                    .map(CommandResult.Txn::revision));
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
