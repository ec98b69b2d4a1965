package io.holdfast.server.configuration.change.usecase;

import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.LayerAlerts;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.approval.ApprovalRules;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.ChangeSet;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.configuration.extension.ApplicationDeletion.Stage;
import io.holdfast.server.configuration.extension.ApplicationStep;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Deletes the approval rules, drafts, rollouts and alerts of a deleted application. If an approval
 * rule protects the application's values, they are deleted first, through an ordinary draft that
 * needs approval.
 */
record RolloutDeletion(StepRunner steps, RolloutUseCases rollouts)
    implements ApplicationDeletion.Part {
  private static final String DRAFT = "delete-application";

  @Override
  public void addTo(ApplicationDeletion deletion) {
    RolloutReader reader = new RolloutReader(deletion.store());
    ApplicationKeys application = deletion.application();
    List<Rollout> own = changing(reader, application);
    for (Rollout one : own) {
      if (one.isActive() || one.isRestarting()) {
        deletion.foundActiveRollout();
      }
      deletion.describe(
          Stage.ROLLOUTS,
          (one.state() == Rollout.State.DRAFT ? "draft " : "rollout ")
              + one.title()
              + (one.target().equals(application.target())
                  ? ""
                  : " of "
                      + one.target()
                      + ", with any changes that it has for other applications"));
    }
    deletion.run(Stage.ROLLOUTS, who -> deleteRollouts(who, application));
    if (addRules(deletion)) {
      addValues(deletion, reader, own);
    }
    addAlerts(deletion, reader);
    deletion.foundInstances(countReports(deletion));
  }

  /**
   * Returns the application's drafts and rollouts, and those of a parent prefix such as {@code
   * config/} that change any of its keys. If they were kept, a later application of the same name
   * could publish or read their values.
   */
  private List<Rollout> changing(RolloutReader reader, ApplicationKeys application) {
    return steps
        .index()
        .under(reader, "")
        .filter(one -> application.target().startsWith(one.target()))
        .toList()
        .stream()
        .flatMap(reader::recordOf)
        .sorted(Comparator.comparingLong(RolloutReader.Stored::modRevision).reversed())
        .map(RolloutReader.Stored::rollout)
        .filter(
            one ->
                one.target().equals(application.target())
                    || WorkMeter.part(
                        () ->
                            reader.changes(one.draft()).stream()
                                .anyMatch(change -> application.isOwn(change.key().toString()))))
        .toList();
  }

  /**
   * Adds the deletion of the application's approval rules, and returns whether any rule protects
   * its values, be it that of an application that reads them as a shared layer.
   */
  private boolean addRules(ApplicationDeletion deletion) {
    ApprovalRules rules = steps.gate().rules();
    ApplicationKeys application = deletion.application();
    boolean protectsValues =
        application.ownPrefixes().stream().map(KeyRange::prefix).anyMatch(rules::reachOthers);
    for (ApprovalRule rule : rules.all()) {
      protectsValues |= rule.concerns(application);
      if (application.isOwn(rule.prefix())) {
        deletion.add(
            Stage.APPROVAL_RULES,
            "approval rule " + rule.prefix(),
            who -> rollouts.removeRule(who.caller(), rule.prefix()));
      } else {
        deletion.keepRole(rule.approverRole());
      }
    }
    return protectsValues;
  }

  /**
   * Adds a step to an application's deletion that deletes its configuration keys through a draft,
   * so that it can be approved. If an earlier attempt to delete the application left a draft that
   * deletes exactly the same keys, that draft and its approval are reused.
   *
   * @param own the application's existing drafts and rollouts
   */
  private void addValues(ApplicationDeletion deletion, RolloutReader reader, List<Rollout> own) {
    ApplicationKeys application = deletion.application();
    List<Change> deletes =
        deletion.keysUnder(application.ownPrefixes()).stream()
            .filter(pair -> application.ownLayerOf(Key.of(pair.key()).toString()).isPresent())
            .map(
                pair ->
                    new Change(
                        Key.of(pair.key()),
                        Optional.empty(),
                        Optional.empty(),
                        OptionalLong.of(pair.modRevision())))
            .toList();
    if (deletes.isEmpty()) {
      return;
    }
    Set<Key> keys = deletes.stream().map(Change::key).collect(Collectors.toSet());
    Optional<Name> earlier =
        own.stream()
            .filter(one -> one.target().equals(application.target()))
            .filter(one -> one.title().equals(DRAFT) && one.state() == Rollout.State.DRAFT)
            .filter(one -> one.draft().keys() == keys.size())
            .filter(
                one ->
                    reader.changes(one.draft()).stream()
                        .allMatch(
                            change ->
                                keys.contains(change.key())
                                    && change.after().isEmpty()
                                    && !reader.conflicts(change)))
            .map(RolloutDeletion::nameOf)
            .findFirst();
    Function<Requester, CompletionStage<Status>> approved =
        who -> {
          NewDraft draft =
              new NewDraft(DRAFT, application.target(), who.annotation().message(), true);
          return earlier
              .map(name -> rollouts.get(who, name))
              .orElseGet(() -> rollouts.create(who, draft, new ChangeSet(0, 0, deletes)))
              .thenApply(found -> requireApproval(who, found.body()));
        };
    deletion.run(Stage.APPROVAL, approved::apply);
    deletion.run(
        Stage.APPROVED_VALUES,
        who -> approved.apply(who).thenCompose(draft -> publish(who, draft)));
  }

  private static Status requireApproval(Requester who, Status draft) {
    if (draft.review().needsApproval() && !who.has(Exemption.EMERGENCY)) {
      throw new StoreException(
          EtcdError.APPROVAL_REQUIRED,
          "nothing is deleted yet, because the draft needs approval: have another user run holdfast"
              + (" draft approve " + DRAFT + "@" + draft.draftId())
              + ", then repeat the deletion");
    }
    return draft;
  }

  private CompletionStage<Response<Status>> publish(Requester who, Status draft) {
    // Suppress the warning that no instance reads the changed layers, which is expected when an
    // application is deleted.
    Requester quiet =
        new Requester(
            who.caller(), who.exemptions(), who.gone(), who.viewer(), note -> {}, who.annotation());
    return rollouts.start(quiet, nameOf(draft.rollout()), List.of(), 0);
  }

  /**
   * Deletes the drafts and rollouts of an application that is being deleted. It lists them now
   * instead of using an earlier list, because an earlier step may have created one more draft to
   * delete the application's configuration keys.
   */
  private CompletionStage<?> deleteRollouts(Requester who, ApplicationKeys application) {
    return steps
        .read(steps.workerOf(who), reader -> changing(reader, application))
        .thenCompose(
            found -> {
              CompletionStage<?> done = CompletableFuture.completedStage(null);
              for (Rollout one : found.body()) {
                ApplicationStep delete = same -> rollouts.deleteWithApplication(same, nameOf(one));
                done =
                    done.thenCompose(earlier -> delete.doneIf(EtcdError.NO_SUCH_ROLLOUT).run(who));
              }
              return done;
            });
  }

  private void addAlerts(ApplicationDeletion deletion, RolloutReader reader) {
    FiringAlerts alerts = new FiringAlerts(steps, reader);
    deletion.application().ownPrefixes().stream()
        .flatMap(own -> reader.names(KeyRange.prefix(LayerAlerts.PREFIX + own)))
        .filter(key -> !alerts.hasExpired(key))
        .map(key -> LayerAlerts.layerOf(key.toString()))
        .distinct()
        .forEach(
            layer ->
                deletion.add(
                    Stage.ROLLOUTS,
                    "alerts of " + layer,
                    who -> rollouts.alerts().clear(who, layer, "")));
  }

  /**
   * Counts the application's running instances by searching their reports for its prefix. A
   * report's key has only the application's name, which an application under another prefix may
   * share.
   */
  private static long countReports(ApplicationDeletion deletion) {
    ApplicationKeys application = deletion.application();
    RolloutReader reader = new RolloutReader(deletion.store());
    String target = JsonText.of(application.target());
    return deletion.keysUnder(List.of(ReportKey.prefixOf(application.application()))).stream()
        .filter(
            key ->
                WorkMeter.part(
                    () ->
                        reader
                            .pair(Key.of(key.key()))
                            .filter(one -> Key.of(one.value()).toString().contains(target))
                            .isPresent()))
        .count();
  }

  private static Name nameOf(Rollout rollout) {
    return new Name(rollout.name(), rollout.draft().id());
  }
}
