package io.holdfast.server.configuration.manage;

import io.holdfast.api.holdfastpb.ApplicationDeleteResponse;
import io.holdfast.api.holdfastpb.ApplicationFinding.Kind;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Fence;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Identity;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.configuration.extension.ApplicationDeletion.Stage;
import io.holdfast.server.configuration.extension.ApplicationStep;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.configuration.model.CreationRecord;
import io.holdfast.server.configuration.model.Lifecycle;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.configuration.model.StoredJson;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.reserved.UnmaskedKeys;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.KeyValueService;
import io.holdfast.server.service.Requester;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Plans the deletion of an application: of its keys, roles and users, and of what the server's
 * other features keep about it, such as drafts and history.
 *
 * <p>While the deletion is unfinished, a key in the store marks it. That key blocks the name, and
 * lets an interrupted deletion be repeated.
 *
 * @param fence holds until another deletion of the application begins or ends
 * @param parts collects the steps of the deletion
 * @param findings collects the errors and warnings for the response
 */
public record Deletion(
    ManageContext context, Fence fence, ApplicationDeletion parts, Findings findings) {
  /**
   * Plans the deletion of an application, without writing anything. Must run in a {@code
   * ClientWork} task, which limits its memory and CPU time.
   */
  public static Deletion plan(ManageContext context, ApplicationDeletion parts) {
    ApplicationKeys keys = parts.application();
    KeyValueService store = context.useCases().keyValues();
    context.deletionParts().forEach(part -> part.addTo(parts));
    List<ApprovalRule> rules = context.drafts().rulesOf(parts.store(), parts.caller(), keys);
    boolean recorded =
        Stream.of(
                CreationRecord.keyOf(keys),
                Lifecycle.creationOf(keys),
                Lifecycle.deletionOf(keys),
                NamedLayers.keyOf(keys))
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
                .filter(
                    one ->
                        !named.users(keys).contains(one)
                            && context.drafts().isRead(parts.store(), keys, one))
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
    return new Deletion(context, Lifecycle.untilDeleted(parts.store(), keys), parts, findings);
  }

  /** Adds a refusal if a deletion of the application is unfinished. */
  static void refuseWhileUnfinished(StoreView store, ApplicationKeys keys, Findings findings) {
    if (Creation.exists(store, Lifecycle.deletionOf(keys))) {
      reportUnfinished(keys, true, findings);
    }
  }

  static void reportUnfinished(ApplicationKeys keys, boolean refusal, Findings findings) {
    findings.add(
        Kind.CONFLICT,
        refusal,
        "a deletion of " + keys.application() + " is in progress, or was interrupted",
        "To complete it, have root run holdfast application delete "
            + keys.application()
            + LayerAccess.prefixOption(keys)
            + " --yes.");
  }

  /** Deletes the application, and supersedes all earlier operations on it. */
  public CompletionStage<?> run(Steps steps, Requester requester) {
    Steps.requireClient(requester);
    Requester who = requester.with(Exemption.OF_DELETION);
    Requester planned = who.fenced(fence);
    return steps
        .run(planned, parts.steps(Stage.APPROVAL))
        .thenCompose(approved -> steps.run(planned, this::begin))
        .thenCompose(
            own -> {
              Requester owner = who.fenced(own);
              return steps
                  .run(owner, this::planAgain)
                  .thenCompose(
                      current ->
                          steps
                              .run(owner, current.steps())
                              .thenRun(() -> current.warnings().forEach(parts::warn)))
                  .thenCompose(deleted -> steps.run(owner, this::finish));
            });
  }

  /** Marks the deletion as unfinished, and returns the fence of its remaining steps. */
  private CompletionStage<Fence> begin(Requester who) {
    ApplicationKeys keys = parts.application();
    List<Key> marks = List.of(Lifecycle.deletionOf(keys), Lifecycle.generationOf(keys));
    Compare unused =
        Compare.number(NamedLayers.usersOf(keys), Compare.Target.CREATE, Compare.Relation.EQUAL, 0);
    return Steps.write(
            context,
            who,
            List.of(unused),
            marks.stream().<Operation>map(key -> Command.Put.of(key, new byte[0])).toList())
        .thenApply(
            done -> {
              if (!done.succeeded()) {
                throw new StoreException(
                    EtcdError.APPLICATION_CONFLICT,
                    "another application has begun to use it as a shared layer; remove it from that list, and repeat the deletion");
              }
              return fence.after(marks, done.revision());
            });
  }

  /** Plans the deletion again, to include what other requests have added before it began. */
  private CompletionStage<ApplicationDeletion> planAgain(Requester who) {
    return context
        .replica()
        .clientWork()
        .run(
            who.caller(),
            () -> false,
            view ->
                plan(context, new ApplicationDeletion(view, who.caller(), parts.application()))
                    .parts);
  }

  private CompletionStage<CommandResult.Txn> finish(Requester who) {
    ApplicationKeys keys = parts.application();
    List<Operation> writes = new ArrayList<>();
    Stream.of(CreationRecord.keyOf(keys), Lifecycle.creationOf(keys), Lifecycle.deletionOf(keys))
        .forEach(key -> writes.add(new Command.DeleteRange(KeyRange.single(key), false)));
    Lifecycle.Deleted deleted =
        new Lifecycle.Deleted(
            Identity.of(who.caller()).name(),
            context.member().environment().wallMillis(),
            who.annotation().message());
    writes.add(Command.Put.of(Lifecycle.generationOf(keys), StoredJson.write(deleted)));
    return Steps.write(context, who, List.of(), writes);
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
      ApplicationDeletion parts, KeyValueService store, List<ApprovalRule> rules) {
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
  public ApplicationDeleteResponse.Builder response() {
    ApplicationDeleteResponse.Builder response = ApplicationDeleteResponse.newBuilder();
    if (findings.all().stream().noneMatch(one -> one.getKind() == Kind.NOT_FOUND)) {
      response.addAllParts(parts.descriptions()).addParts("history");
      parts.warnings().stream().distinct().forEach(findings::warn);
    }
    return response.addAllFindings(findings.all());
  }
}
