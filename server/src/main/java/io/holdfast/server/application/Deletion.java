package io.holdfast.server.application;

import io.holdfast.api.holdfastpb.ApplicationDeleteResponse;
import io.holdfast.api.holdfastpb.ApplicationFinding.Kind;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.usecase.ApplicationDeletion;
import io.holdfast.server.member.usecase.ApplicationDeletion.Stage;
import io.holdfast.server.member.usecase.ApplicationDirectory;
import io.holdfast.server.member.usecase.ApplicationStep;
import io.holdfast.server.member.usecase.CreationRecord;
import io.holdfast.server.member.usecase.DraftService;
import io.holdfast.server.member.usecase.NamedLayers;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.reserved.RecordKeys;
import io.holdfast.server.reserved.UnmaskedKeys;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Extensions;
import io.holdfast.server.service.KeyValueService;
import io.holdfast.server.service.Requester;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Plans the deletion of an application: of its keys, roles and users, and of what the server's
 * other features keep about it, such as drafts and history.
 *
 * <p>While the deletion runs, a key in the store marks it as in progress. That key makes a
 * concurrent creation fail, and lets an interrupted deletion be repeated.
 *
 * @param parts collects the steps of the deletion
 * @param findings collects the errors and warnings for the response
 */
record Deletion(FeatureContext context, ApplicationDeletion parts, Findings findings) {
  private static final String MARKERS = RecordKeys.FOLDER + "deletions/";

  /**
   * Returns the key that marks an application's deletion as in progress. The application's folder
   * is URL-encoded in it, because a key that contains {@code /config/shop/} would be taken for
   * configuration.
   */
  static Key markerOf(ApplicationKeys keys) {
    return Key.of(MARKERS + URLEncoder.encode(keys.target(), StandardCharsets.UTF_8));
  }

  /**
   * Plans the deletion of an application, without writing anything. Must run in a {@code
   * ClientWork} task, which limits its memory and CPU time.
   */
  static Deletion plan(FeatureContext context, ApplicationDeletion parts) {
    ApplicationKeys keys = parts.application();
    Extensions extensions = context.useCases().extensions();
    KeyValueService store = context.useCases().keyValues();
    extensions.all(ApplicationDeletion.Part.class).forEach(part -> part.addTo(parts));
    List<DraftService.Rule> rules =
        extensions.get(DraftService.class).rules(parts.store(), parts.caller()).stream()
            .filter(rule -> rule.concerns(keys))
            .toList();
    boolean recorded =
        Stream.of(CreationRecord.keyOf(keys), markerOf(keys), NamedLayers.keyOf(keys))
            .anyMatch(key -> Creation.exists(parts.store(), key));
    addKeys(parts, store, rules);
    addCoordination(parts, store);
    new AccessDeletion(context, parts).add();
    addSharedLayers(parts, store);
    ApplicationDirectory.Users users = context.directory(parts.store(), parts.caller()).users(keys);
    NamedLayers named = new NamedLayers(parts.store());
    List<ApplicationKeys> readers =
        users.known().isEmpty()
            ? named.readers(keys).stream()
                .filter(one -> named.unlistedInstances(keys, one) > 0)
                .toList()
            : List.of();
    Findings findings = new Findings();
    if (!users.known().isEmpty()) {
      findings.refuse(
          Kind.IN_USE,
          keys.application() + " is a shared layer of " + LayerChecks.describe(users),
          "Remove it from their lists with holdfast application use first.");
    } else if (!readers.isEmpty()) {
      LayerChecks.refuseWhileRead(keys, readers, findings);
    } else if (parts.descriptions().isEmpty() && !recorded) {
      findings.refuse(Kind.NOT_FOUND, "there is no application " + keys.target(), "");
    } else if (parts.instances() > 0) {
      findings.refuse(
          Kind.IN_USE,
          keys.application() + " has " + parts.instances() + " running instance(s)",
          "Stop them first. One that was killed counts until its lease expires.");
    } else if (parts.hasActiveRollout()) {
      findings.refuse(
          Kind.IN_USE, keys.application() + " has a rollout in progress", "Abort it first.");
    }
    return new Deletion(context, parts, findings);
  }

  /**
   * Returns the writes that delete the application, in order. Once the key that marks the deletion
   * as in progress is written, the rest is planned again, to include what a concurrent creation has
   * added.
   */
  List<ApplicationStep> steps(Steps runner) {
    ApplicationKeys keys = parts.application();
    KeyValueService store = context.useCases().keyValues();
    List<ApplicationStep> steps = new ArrayList<>(parts.steps(Stage.APPROVED_VALUES));
    List<Operation> mark = List.of(Command.Put.of(markerOf(keys), new byte[0]));
    // Go on without the marker key if the store is full, because deleting an application is a way
    // to free space.
    steps.add(ApplicationStep.writing(store, List.of(), mark).doneIf(EtcdError.NO_SPACE));
    steps.add(
        who ->
            context
                .replica()
                .clientWork()
                .run(who.caller(), () -> false, view -> planAgain(view, who.caller()))
                .thenCompose(
                    current ->
                        current.isEmpty()
                            ? giveUp(who)
                            : runner
                                .run(who, current.get().steps())
                                .thenRun(() -> current.get().warnings().forEach(parts::warn))));
    steps.add(
        ApplicationStep.deleting(
            store,
            List.of(KeyRange.single(CreationRecord.keyOf(keys)), KeyRange.single(markerOf(keys)))));
    return steps;
  }

  /**
   * Plans the deletion again after its in-progress marker key was written. Returns empty if another
   * application has meanwhile begun to use this one as a shared layer.
   */
  private Optional<ApplicationDeletion> planAgain(StoreView view, Caller caller) {
    ApplicationKeys keys = parts.application();
    return new NamedLayers(view).resolve(keys).used()
        ? Optional.empty()
        : Optional.of(
            plan(context, new ApplicationDeletion(view, caller, keys, parts.keepRevisions()))
                .parts);
  }

  private CompletionStage<Void> giveUp(Requester who) {
    return ApplicationStep.deleting(
            context.useCases().keyValues(), List.of(KeyRange.single(markerOf(parts.application()))))
        .run(who)
        .thenRun(
            () -> {
              throw new StoreException(
                  EtcdError.APPLICATION_CONFLICT,
                  "another application has begun to use it as a shared layer; remove it from that list, and repeat the deletion");
            });
  }

  /**
   * Adds the step that deletes the stored list of the shared layers that the application uses. The
   * step must run after the application's roles are cleaned up, because that cleanup needs the list
   * to tell which permissions were granted for this application.
   */
  private static void addSharedLayers(ApplicationDeletion parts, KeyValueService store) {
    ApplicationKeys keys = parts.application();
    if (Creation.exists(parts.store(), NamedLayers.keyOf(keys))) {
      ApplicationStep delete =
          ApplicationStep.writing(store, List.of(), new NamedLayers(parts.store()).deleting(keys));
      parts.add(
          Stage.ACCESS,
          "list of shared layers",
          who -> delete.run(who.with(Set.of(Exemption.APPROVED))));
    }
  }

  /**
   * Plans the deletion of the keys in the application's layers. If an approval rule on a wider
   * prefix covers them, that rule stays, and the keys can be deleted only through an approved
   * draft.
   */
  private static void addKeys(
      ApplicationDeletion parts, KeyValueService store, List<DraftService.Rule> rules) {
    ApplicationKeys keys = parts.application();
    Map<String, Integer> values = new TreeMap<>();
    boolean hasFolders = false;
    for (KeyValue pair : parts.keysUnder(keys.ownPrefixes())) {
      String key = Key.of(pair.key()).toString();
      boolean isValue = keys.ownLayerOf(key).isPresent();
      hasFolders |= !isValue;
      values.merge(keys.layerOf(key).orElse(keys.profilesPrefix()), isValue ? 1 : 0, Integer::sum);
    }
    values.forEach(
        (layer, count) ->
            parts.describe(
                Stage.KEYS, "layer " + layer + " with " + ApplicationDeletion.keys(count)));
    List<KeyRange> ranges = new ArrayList<>();
    ranges.add(KeyRange.single(Key.of(UnmaskedKeys.of(keys.target()))));
    if (rules.stream().allMatch(rule -> keys.isOwn(rule.prefix()))) {
      keys.ownPrefixes().forEach(own -> ranges.add(KeyRange.prefix(own)));
    } else if (hasFolders) {
      parts.warn("the empty folders of the layers stay, because a wider approval rule covers them");
    }
    parts.run(Stage.KEYS, ApplicationStep.deleting(store, ranges));
  }

  private static void addCoordination(ApplicationDeletion parts, KeyValueService store) {
    CoordinationKeys keys =
        new CoordinationKeys(parts.application().root(), parts.application().application());
    Set<String> prefixes = new TreeSet<>(Set.of(keys.own()));
    int[] count = {parts.keysUnder(List.of(keys.own())).size()};
    parts
        .store()
        .forEach(
            KeyRange.prefix(keys.services()),
            false,
            pair -> {
              String key = Key.of(pair.key()).toString();
              if (keys.isInstance(key) && CompanionKey.owner(pair.key()).isEmpty()) {
                int profile = keys.services().length();
                prefixes.add(keys.instances(key.substring(profile, key.indexOf('/', profile))));
                count[0]++;
              }
            });
    if (count[0] > 0) {
      parts.describe(
          Stage.COORDINATION,
          "locks, elections, jobs and registrations in " + ApplicationDeletion.keys(count[0]));
      prefixes.forEach(
          prefix ->
              parts.run(
                  Stage.COORDINATION,
                  ApplicationStep.deleting(store, List.of(KeyRange.prefix(prefix)))));
    }
  }

  /**
   * Builds the response. Call it once, after the deletion's writes (if any) have run, because they
   * may add warnings.
   */
  ApplicationDeleteResponse.Builder response() {
    ApplicationDeleteResponse.Builder response = ApplicationDeleteResponse.newBuilder();
    if (findings.all().stream().noneMatch(one -> one.getKind() == Kind.NOT_FOUND)) {
      response
          .addAllParts(parts.descriptions())
          .addParts(
              parts.keepRevisions()
                  ? "history"
                  : "history, and the earlier revisions of all keys in the store");
      parts.warnings().stream().distinct().forEach(findings::warn);
    }
    return response.addAllFindings(findings.all());
  }
}
