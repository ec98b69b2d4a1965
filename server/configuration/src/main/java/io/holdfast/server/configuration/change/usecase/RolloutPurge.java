package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.ChangeCodec;
import io.holdfast.server.configuration.change.LayerAlerts;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutJson;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.StartScope;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.approval.RecordedEffect;
import io.holdfast.server.configuration.check.instance.Rejections;
import io.holdfast.server.configuration.model.ApplicationRecords;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.EarlierVersions;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Deletes the drafts, rollouts, uploads, last good start values and expired alerts of an
 * application that is purged. It keeps what is still in use, and lists it in the result: rollouts
 * in progress, drafts that can start, firing alerts and the reports of instances.
 */
record RolloutPurge(StepRunner steps) implements ApplicationRecords {
  private static final int LINES_MAX = 100;
  private static final KeyRange RECORDS = KeyRange.prefix(RolloutKeys.RECORDS);
  private static final KeyRange DATA = KeyRange.prefix(RolloutKeys.DATA);
  private static final String MIRRORED_ALERTS = MirroredKeys.PREFIX + LayerAlerts.PREFIX;

  /**
   * How many bytes of a key's earlier value count as one {@link WorkMeter} step. It is more than
   * one because reading costs less than parsing.
   */
  private static final int BYTES_PER_STEP = 8;

  @Override
  public CompletionStage<Removal> remove(Caller caller, String application) {
    Requester who = Requester.of(caller);
    return steps
        .take(
            who, reader -> new Search(steps, reader, ApplicationKeys.of(application)).attempt(who))
        .thenApply(Response::body);
  }

  @Override
  public List<String> folders() {
    return List.of(LayerAlerts.PREFIX, RolloutKeys.ACTIVE, MIRRORED_ALERTS);
  }

  @Override
  public void findEarlierVersions(String prefix, EarlierVersions versions) {
    ApplicationKeys application = ApplicationKeys.of(prefix);
    for (String folder :
        PinnedView.retrying(() -> readersOf(PinnedView.of(steps.member().store()), application))) {
      versions.include(KeyRange.prefix(RolloutKeys.INSTANCES + folder));
      versions.include(KeyRange.prefix(Assignment.PREFIX + folder));
    }
    alertsOf(application).forEach(versions::include);
    versions.include(RECORDS, pair -> isRecordOf(counted(pair), application));
    versions.include(DATA, pair -> belongsTo(counted(pair), application));
  }

  /**
   * Returns the application folders, such as {@code shop/}, below {@link RolloutKeys#INSTANCES}
   * that the purge must search. The instances' status reports stored there may contain the purged
   * application's values. For a shared layer, the folders of the applications that use it are
   * included.
   */
  private static List<String> readersOf(StoreView view, ApplicationKeys application) {
    List<String> users =
        new NamedLayers(view).readers(application).stream().map(ApplicationKeys::target).toList();
    return Reach.of(List.of(application.target())).usedBy(users).readers();
  }

  private static KeyValue counted(KeyValue pair) {
    WorkMeter.spend(1L + pair.value().length / BYTES_PER_STEP);
    return pair;
  }

  private static List<KeyRange> alertsOf(ApplicationKeys application) {
    return application.ownPrefixes().stream()
        .map(layers -> KeyRange.prefix(LayerAlerts.PREFIX + layers))
        .toList();
  }

  private static boolean isRecordOf(KeyValue record, ApplicationKeys application) {
    return RolloutJson.rollout(record, 0)
        .map(rollout -> application.isOwn(rollout.target()))
        .orElse(false);
  }

  /**
   * Whether a key under {@link RolloutKeys#DATA} holds data of the application: changes of a draft
   * or an upload, the values of a last good start, its rejections, or a copy that a mirroring tool
   * has written.
   */
  private static boolean belongsTo(KeyValue part, ApplicationKeys application) {
    String key = Key.of(part.key()).toString();
    if (key.startsWith(MirroredKeys.PREFIX + RolloutKeys.RECORDS)) {
      return isRecordOf(part, application);
    } else if (key.startsWith(StartScope.PREFIX)
        || key.startsWith(MirroredKeys.PREFIX + StartScope.PREFIX)) {
      return StartScope.concerns(key, application);
    } else if (key.startsWith(Rejections.PREFIX)
        || key.startsWith(MirroredKeys.PREFIX + Rejections.PREFIX)) {
      return Rejections.parse(part.value()).concern(application);
    } else if (key.startsWith(MIRRORED_ALERTS)) {
      return application.isOwn(key.substring(MIRRORED_ALERTS.length()));
    } else if (RolloutKeys.isEffect(key)) {
      // The digests of a draft's property changes are purged too, because a weak secret could be
      // guessed from its digest.
      return RecordedEffect.parse(part.value()).digests().stream()
          .anyMatch(one -> application.isOwn(one.target()));
    }
    List<KeyRange> layers = application.ownPrefixes().stream().map(KeyRange::prefix).toList();
    return ChangeCodec.changesIn(part.value()).stream()
        .map(Change::key)
        .anyMatch(changed -> layers.stream().anyMatch(layer -> layer.contains(changed)));
  }

  private static List<String> limited(List<String> lines) {
    if (lines.size() <= LINES_MAX) {
      return lines;
    }
    List<String> first = new ArrayList<>(lines.subList(0, LINES_MAX));
    first.add("and " + (lines.size() - LINES_MAX) + " more");
    return first;
  }

  /**
   * One attempt to purge an application: searches the store for its drafts, rollouts and related
   * keys, and builds the transaction that deletes them.
   */
  private static final class Search {
    private final StepRunner steps;
    private final RolloutReader reader;
    private final ApplicationKeys application;
    private final Transaction transaction;
    private final List<String> notes = new ArrayList<>();
    private final List<String> remaining = new ArrayList<>();
    private int drafts;
    private boolean starts;

    Search(StepRunner steps, RolloutReader reader, ApplicationKeys application) {
      this.steps = steps;
      this.reader = reader;
      this.application = application;
      this.transaction = new Transaction(reader);
    }

    StepRunner.Attempt<Removal> attempt(Requester who) {
      List<Summary> all = steps.index().under(reader, "").toList();
      for (Summary one : all) {
        WorkMeter.part(() -> find(one)).ifPresent(this::decide);
      }
      deletePartsWithoutRecord(all.stream().map(Summary::draftId).collect(Collectors.toSet()));
      alertsOf(application).stream().flatMap(reader::names).forEach(this::decideAlerts);
      for (String folder : readersOf(reader.view(), application)) {
        reader.names(KeyRange.prefix(RolloutKeys.INSTANCES + folder)).forEach(this::checkReport);
      }
      if (starts) {
        notes.add("deleted the last good starts; no instance can fall back until one has started");
      }
      if (drafts > 0) {
        notes.add(
            0, "deleted " + drafts + (drafts == 1 ? " draft or rollout" : " drafts and rollouts"));
      }
      Removal removal = new Removal(drafts, limited(notes), limited(remaining));
      Command.Txn deletions = transaction.build();
      return deletions.success().isEmpty()
          ? steps.nothing(reader, removal)
          : steps.write(who, transaction, removal);
    }

    /**
     * Reads the full record of the summarized rollout if it changes keys of the application being
     * purged, and otherwise returns empty. A draft whose target is a parent prefix such as {@code
     * config/} can change them too.
     */
    private Optional<Stored> find(Summary one) {
      boolean concerned =
          application.isOwn(one.target())
              || (application.target().startsWith(one.target())
                  && reader.keys(RolloutKeys.parts(one.draftId())).stream()
                      .anyMatch(this::belongsToApplication));
      return concerned ? reader.find(one.name()) : Optional.empty();
    }

    private boolean belongsToApplication(KeyValue part) {
      return WorkMeter.part(
          () ->
              reader
                  .pair(Key.of(part.key()))
                  .filter(one -> belongsTo(one, application))
                  .isPresent());
    }

    private void decide(Stored stored) {
      Rollout rollout = stored.rollout();
      String name = rollout.title() + " of " + Texts.shortened(rollout.environment());
      if (rollout.isActive() || rollout.isRestarting()) {
        remaining.add(
            "the rollout "
                + name
                + " is in progress, and keeps its values; let it end or abort it, and purge again");
        return;
      }
      if (rollout.draft().deadline().isPending()
          && WorkMeter.part(
              () -> new TemporaryChanges(steps, reader).restoreOf(rollout).isNeeded())) {
        remaining.add(
            "the temporary change "
                + name
                + " keeps the values that it will restore; wait for its deadline or cancel that, and purge again");
        return;
      }
      if (!rollout.hasEnded()) {
        if (rollout.isRejected()) {
          notes.add("deleted the draft " + name + ", which was rejected");
        } else if (WorkMeter.part(() -> isOutdated(rollout))) {
          notes.add(
              "deleted the draft " + name + ", which could not start because its keys had changed");
        } else {
          remaining.add(
              "the draft "
                  + name
                  + " is waiting, and keeps the values that it proposes; if one is the secret,"
                  + " delete the draft and purge again");
          return;
        }
      }
      transaction.deleteWhole(Summary.of(stored));
      drafts++;
    }

    /**
     * Whether a draft can no longer start, because some of its stored changes are missing or one of
     * its keys has changed since it was created.
     */
    private boolean isOutdated(Rollout rollout) {
      return reader.count(RolloutKeys.parts(rollout.draft().id())) != rollout.draft().parts()
          || !new Publication(steps, reader).isPossible(rollout, reader.changes(rollout.draft()));
    }

    /**
     * Deletes the application's keys under {@link RolloutKeys#DATA} that belong to no rollout
     * record. Such keys hold uploaded changes, the values saved at an instance's last successful
     * start, copies written by a mirroring tool, or the changes of a draft whose record was deleted
     * directly.
     *
     * @param draftIds the draft IDs of all existing rollout records; their keys are left alone
     */
    private void deletePartsWithoutRecord(Set<String> draftIds) {
      reader
          .view()
          .forEach(
              DATA,
              false,
              part -> {
                Key key = Key.of(part.key());
                String id = key.toString().substring(RolloutKeys.DATA.length()).split("/", 2)[0];
                if (!draftIds.contains(id) && belongsToApplication(part)) {
                  // Delete each key separately and only if it is unchanged, because an instance
                  // that starts meanwhile may store new values.
                  transaction.replace(key, Optional.empty());
                  starts |= key.toString().startsWith(StartScope.VALUES);
                }
              });
    }

    private void decideAlerts(Key key) {
      if (new FiringAlerts(steps, reader).hasExpired(key)) {
        transaction.replace(key, Optional.empty());
      } else {
        remaining.add(
            "the alerts that are firing for "
                + Texts.shortened(LayerAlerts.layerOf(key.toString()))
                + " keep their summaries; if one has the secret, run holdfast alert clear and purge"
                + " again");
      }
    }

    private void checkReport(Key key) {
      if (WorkMeter.part(() -> reader.pair(key).filter(RolloutJson::mayQuoteValues).isPresent())) {
        remaining.add(
            "the report "
                + Texts.shortened(key.toString())
                + " has an error message that may quote a value; correct the error or stop the"
                + " instance, and purge again");
      }
    }
  }
}
