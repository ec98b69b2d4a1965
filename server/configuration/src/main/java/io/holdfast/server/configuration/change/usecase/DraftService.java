package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.approval.ApprovalRules;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.configuration.model.InstanceReports;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The drafts and approval rules, as the management of applications uses them. */
public record DraftService(StepRunner steps, RolloutUseCases rollouts) {

  /** Returns the approval rules that the caller may see. Call it inside {@code ClientWork}. */
  public List<ApprovalRule> rules(StoreView store, Caller caller) {
    return new Queries(steps, new RolloutReader(store), steps.permissions(caller)).rules();
  }

  /**
   * Like {@link #rules}, but reads only those that {@linkplain ApprovalRule#concerns concern} one
   * application.
   */
  public List<ApprovalRule> rulesOf(StoreView store, Caller caller, ApplicationKeys application) {
    RolloutReader reader = new RolloutReader(store);
    Permissions permissions = steps.permissions(caller);
    return ApprovalRules.keysOfRules(List.of(application)).stream()
        .flatMap(keys -> reader.rules(keys).stream())
        .filter(rule -> Queries.maySee(permissions, rule))
        .toList();
  }

  /**
   * Returns why an application's list of named shared layers must not change now, such as a rollout
   * in progress. Call it inside {@code ClientWork}.
   */
  public Optional<String> obstacleToUses(
      StoreView store, ApplicationKeys before, ApplicationKeys after) {
    return new SharedLayerLists(steps, new RolloutReader(store)).obstacle(before, after, "");
  }

  /**
   * Whether instances of an application read a shared layer, or can get it from the rollout of a
   * list. Call it inside {@code ClientWork}.
   */
  public boolean isRead(StoreView store, ApplicationKeys layer, ApplicationKeys application) {
    return new InstanceReports(store).hasReader(application, layer)
        || new SharedLayerLists(steps, new RolloutReader(store)).isTrying(application, layer);
  }

  /** The draft of a new list of shared layers. */
  public record WaitingList(Rollout draft, List<String> uses) {
    public Name name() {
      return new Name(draft.title(), draft.draft().id());
    }
  }

  /**
   * Returns an application's new list that has not been started. Call it inside {@code ClientWork}.
   */
  public Optional<WaitingList> waitingList(StoreView store, ApplicationKeys application) {
    RolloutReader reader = new RolloutReader(store);
    return new SharedLayerLists(steps, reader)
        .waiting(application)
        .map(
            one ->
                new WaitingList(
                    one, reader.changes(one.draft()).get(0).newList().orElseThrow().uses()));
  }

  /**
   * Creates the draft of a list in place of any waiting one, and starts it unless it needs
   * approval.
   */
  public CompletionStage<Status> proposeList(Requester who, ApplicationKeys application) {
    return steps
        .<Status>take(
            who,
            reader -> {
              String name =
                  new SharedLayerLists(steps, reader)
                      .waiting(application)
                      .map(Rollout::title)
                      .orElseGet(() -> SharedLayerLists.nameFor(steps.newId()));
              return new Drafts(steps, reader)
                  .create(
                      who,
                      new NewDraft(name, application.target(), who.annotation().message(), true),
                      List.of(Change.ofList(application)),
                      Purpose.SHARED_LAYERS,
                      Run.Options.NONE);
            })
        .thenCompose(created -> rollouts.startIfAllowed(who, created))
        .thenApply(Response::body);
  }

  /** Approves a list, and starts it unless it needs further approvals. */
  public CompletionStage<Status> approveList(Requester who, WaitingList list) {
    // The request that approves a list also returns its present effect, so it has no earlier ID.
    return rollouts
        .get(who, list.name())
        .thenCompose(current -> rollouts.approve(who, current.body().name()))
        .thenCompose(approved -> rollouts.startIfAllowed(who, approved))
        .thenApply(Response::body);
  }

  /**
   * Writes the keys that record which named shared layers an application uses.
   *
   * @param root the key prefix under which the application is stored, such as {@code config/}
   * @param revision the revision at which the caller's permissions were checked
   * @param conditions what must hold for the writes to be applied
   * @return the revision of the writes; empty if a condition fails, or if an approval rule or a
   *     rollout under {@code root} has been written since that revision
   */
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

  /** Sets an approval rule. Requires root. */
  public CompletionStage<?> requireApproval(Caller caller, ApprovalRule rule) {
    steps.member().applier().auth().checkRoot(caller);
    return rollouts.storeRule(caller, rule);
  }

  public boolean isUpgraded() {
    return steps.isUpgraded();
  }
}
