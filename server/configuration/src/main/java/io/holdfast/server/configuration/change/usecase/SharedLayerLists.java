package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.model.LayerRecord;
import io.holdfast.server.configuration.model.Lifecycle;
import io.holdfast.server.configuration.model.ListChange;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks and stores an application's new list of named shared layers (docs/adr/0106). */
record SharedLayerLists(StepRunner steps, RolloutReader reader) {
  private static final int NAME_DIGITS = 8;
  private static final int VIOLATIONS_MAX = 3;

  static String nameFor(String id) {
    return "shared-layers-" + id.substring(0, NAME_DIGITS);
  }

  /** Returns the application's latest new list that has not been started, even if rejected. */
  Optional<Rollout> waiting(ApplicationKeys application) {
    return steps
        .index()
        .of(reader, application.target())
        .filter(
            one ->
                one.state() == Rollout.State.DRAFT && one.purpose().equals(Purpose.SHARED_LAYERS))
        .sorted(Summary.NEWEST_FIRST)
        .flatMap(reader::rolloutOf)
        .findFirst();
  }

  /** Whether the rollout of a new list is trying a layer on the application's instances. */
  boolean isTrying(ApplicationKeys application, ApplicationKeys layer) {
    return steps
        .index()
        .of(reader, application.target())
        .filter(one -> one.isActive() && one.purpose().kind() == Purpose.Kind.SHARED_LAYERS)
        .flatMap(reader::rolloutOf)
        .flatMap(one -> reader.changes(one.draft()).get(0).newList().stream())
        .anyMatch(list -> list.named().contains(layer));
  }

  /**
   * Returns why a list must not change now.
   *
   * @param own the name of the list's own rollout; empty if it has none yet
   */
  Optional<String> obstacle(ApplicationKeys before, ApplicationKeys after, String own) {
    if (!steps.isUpgraded()) {
      return Optional.of("a list of shared layers changes only once all members are upgraded");
    }
    Optional<ApplicationKeys> busy =
        Stream.of(List.of(after), before.named(), after.named())
            .flatMap(List::stream)
            .filter(
                owner ->
                    steps
                        .index()
                        .changing(reader, owner)
                        .anyMatch(one -> one.isDriven() && !one.name().equals(own)))
            .findFirst();
    if (busy.isPresent()) {
      return Optional.of(busy.get().application() + " has a rollout in progress");
    }
    // The restore of a temporary change could expose a value of the new layers that no approver has
    // seen.
    return after.owners().stream()
        .filter(any -> steps.gate().rules().all().stream().anyMatch(rule -> rule.concerns(after)))
        .filter(
            owner ->
                TemporaryChanges.pending(steps.index(), reader, owner)
                    .anyMatch(new TemporaryChanges(steps, reader)::awaitsRestore))
        .findFirst()
        .map(owner -> owner.application() + " has a temporary change that is not undone yet");
  }

  /** Adds the list's record and history, on condition that what was checked is unchanged. */
  void publish(Requester writer, Rollout started, Change change, Transaction transaction) {
    NamedLayers named = new NamedLayers(reader.view());
    ApplicationKeys after = change.newList().orElseThrow();
    ApplicationKeys before = named.resolve(after);
    LayerRecord record = named.recordOf(after);
    obstacle(before, after, started.name())
        .or(
            () ->
                Optional.of("its list is being upgraded; retry")
                    .filter(any -> !before.uses().equals(change.formerList().orElseThrow().uses())))
        .or(
            () ->
                after.named().stream()
                    .filter(one -> !before.named().contains(one))
                    .flatMap(layer -> whyUnusable(before, layer, record).stream())
                    .findFirst())
        .ifPresent(
            why -> {
              throw new StoreException(EtcdError.ROLLOUT_STATE, why);
            });
    List<String> violations =
        steps
            .checks()
            .plans()
            .ofUses(writer.viewer(), reader.revision(), before, after)
            .violations();
    if (!violations.isEmpty() && !writer.has(Exemption.SCHEMA_OVERRIDE)) {
      throw new StoreException(EtcdError.SCHEMA_VIOLATION, Texts.list(violations, VIOLATIONS_MAX));
    }
    for (ApplicationKeys owner : after.owners()) {
      transaction
          .unlessChanged(NamedLayers.keyOf(owner))
          .unlessChanged(Lifecycle.deletionOf(owner));
    }
    ListChange logged =
        new ListChange(
            before.uses(),
            after.uses(),
            started.draft().author(),
            String.join(", ", started.timeline().approversOfRun()),
            StepRunner.publishing(writer, started).annotation().message(),
            steps.nowMillis());
    transaction
        .unlessWrittenSince(NamedLayers.usersOf(after), reader.revision())
        .unlessWrittenSince(KeyRange.prefix(RolloutKeys.ACTIVE + after.root()), reader.revision())
        .addAll(named.replacing(after, record.using(after.uses())))
        .addAll(named.logging(after, logged));
  }

  private Optional<String> whyUnusable(
      ApplicationKeys application, ApplicationKeys layer, LayerRecord record) {
    if (!record.granted().contains(layer.application())
        || reader.modRevision(Lifecycle.deletionOf(layer)) > 0) {
      return Optional.of(
          layer.application()
              + " is no longer shared with the application; run holdfast application use");
    }
    return Optional.of(
            "shared layers do not nest, so " + layer.application() + " can no longer be used")
        .filter(any -> application.used() || !reader.resolve(layer).uses().isEmpty());
  }
}
