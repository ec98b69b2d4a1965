package io.holdfast.server.configuration.history;

import io.holdfast.api.holdfastpb.HistoryPurgeReport;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.PermissionGate;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Fence;
import io.holdfast.server.configuration.model.ApplicationRecords;
import io.holdfast.server.configuration.model.Lifecycle;
import io.holdfast.server.configuration.model.StoreErrors;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.CommandPath;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.mvcc.EarlierVersions;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Response;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Purges the earlier values of one application. It deletes the records that other features keep
 * about it, such as drafts, empties its undo log, compacts the store, and waits for the other
 * members. No progress is kept in memory, so repeating an interrupted purge on any member completes
 * it.
 */
public final class ApplicationPurge {
  /** How long to wait for the other members. It is shorter than a client's default timeout. */
  private static final Duration MEMBERS_WAIT = Duration.ofSeconds(3);

  private final HistoryContext context;
  private final MemberContext member;
  private final CommandPath commands;
  private final Caller caller;
  private final Scope scope;
  private final List<ApplicationRecords> features;

  /**
   * The result of the purge. Asynchronous callbacks fill it in one after another, never
   * concurrently.
   */
  private final HistoryPurgeReport.Builder report = HistoryPurgeReport.newBuilder();

  ApplicationPurge(HistoryContext context, Caller caller, Scope scope) {
    this.context = context;
    this.member = context.member();
    this.commands = context.replica().commands();
    this.caller = caller;
    this.scope = scope;
    this.features = context.records();
  }

  /**
   * Runs the purge, which stops if the application is deleted meanwhile.
   *
   * @param first the fence of the request's first attempt, which its retries keep
   */
  public static CompletionStage<Response<HistoryPurgeReport>> run(
      HistoryContext context,
      Caller caller,
      Scope scope,
      boolean keepRevisions,
      AtomicReference<Fence> first) {
    return context
        .replica()
        .clientWork()
        .run(caller, () -> false, store -> Lifecycle.untilDeleted(store, scope.keys()))
        .thenApply(now -> first.updateAndGet(kept -> kept.equals(Fence.NONE) ? now : kept))
        .thenApply(
            fence ->
                new ApplicationPurge(context, caller.from(caller.origin().fenced(fence)), scope))
        .thenCompose(
            purge ->
                purge
                    .removeHistory()
                    .thenCompose(purge::findCompaction)
                    .thenCompose(revision -> purge.compact(revision, keepRevisions))
                    .thenCompose(compacted -> purge.awaitMembers()));
  }

  /**
   * Removes everything but the earlier revisions of the keys, and returns the revision at which it
   * did. The undo log is emptied only after records such as rollouts are deleted, because a rollout
   * that completes meanwhile writes to the undo log.
   */
  CompletionStage<Long> removeHistory() {
    Command purge = purgeOf("");
    return commands
        .gate()
        .pass(() -> admit(purge))
        .thenCompose(admitted -> removeRecords())
        .thenCompose(removed -> purgeFolders())
        .thenCompose(emptied -> commands.execute(caller, purge, result -> result.revision()))
        .thenApply(Response::body);
  }

  /** Waits for the other members to apply the purge, and returns its report. */
  CompletionStage<Response<HistoryPurgeReport>> awaitMembers() {
    return context
        .useCases()
        .others()
        .awaitApplied(member.applier().appliedIndex(), MEMBERS_WAIT.toNanos())
        .thenApply(behind -> new Response<>(member.header(), finish(behind)));
  }

  private Command purgeOf(String folder) {
    return new Command.HistoryChange(
        Command.HistoryChange.Action.PURGE, Key.of(folder + scope.keys().target()));
  }

  private CompletionStage<Void> purgeFolders() {
    return CompletableFuture.allOf(
        Stream.concat(
                Stream.of(SchemaKey.PREFIX),
                features.stream().flatMap(feature -> feature.folders().stream()))
            .map(folder -> commands.execute(caller, purgeOf(folder), result -> folder))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletionStage<Void> admit(Command purge) {
    try {
      PermissionGate.check(member.applier().auth(), caller, purge);
    } catch (StoreException refusal) {
      return CompletableFuture.failedStage(refusal);
    }
    return CompletableFuture.completedStage(null);
  }

  private CompletionStage<Void> removeRecords() {
    CompletionStage<Void> done = CompletableFuture.completedStage(null);
    for (ApplicationRecords feature : features) {
      done =
          done.thenCompose(ready -> feature.remove(caller, scope.keys().target()))
              .thenAccept(
                  removal ->
                      report
                          .setRemovedDrafts(report.getRemovedDrafts() + removal.drafts())
                          .addAllNotes(removal.notes())
                          .addAllRemaining(removal.remaining()));
    }
    return done;
  }

  private CompletionStage<Long> findCompaction(long purgedAt) {
    return context
        .replica()
        .clientWork()
        .run(
            caller,
            () -> false,
            view -> {
              EarlierVersions versions = new EarlierVersions(member.store(), purgedAt);
              for (String layers : List.of(scope.keys().target(), scope.keys().profilesPrefix())) {
                versions.include(KeyRange.prefix(layers));
                // Include the application's schemas too. Skip the schema keys with an empty value,
                // which only show that an instance is running.
                versions.include(
                    KeyRange.prefix(SchemaKey.PREFIX + layers), pair -> pair.value().length > 0);
              }
              features.forEach(
                  feature -> feature.findEarlierVersions(scope.keys().target(), versions));
              return versions.compactionRevision();
            });
  }

  private CompletionStage<Void> compact(long revision, boolean keepRevisions) {
    if (revision == 0) {
      return CompletableFuture.completedStage(null);
    }
    if (keepRevisions) {
      report.addRemaining(
          "earlier versions of its keys can still be read, and are in new backups; to remove them,"
              + " run holdfast compaction "
              + revision);
      return CompletableFuture.completedStage(null);
    }
    return commands
        .execute(caller, new Command.Compact(revision, false), result -> revision)
        .<Void>thenApply(
            done -> {
              report
                  .setCompactedRevision(revision)
                  .addNotes(
                      "compacted the whole store to revision "
                          + revision
                          + ": no key can be read or watched from an earlier one. Other"
                          + " applications keep their history");
              return null;
            })
        .exceptionallyCompose(StoreErrors.replacing(EtcdError.COMPACTED, null));
  }

  private HistoryPurgeReport finish(Set<Long> behind) {
    for (long id : behind) {
      report.addRemaining(
          "member "
              + Long.toHexString(id)
              + " has not confirmed the purge; it has the earlier values until it has caught up");
    }
    String scheduled =
        member
            .config()
            .backupSchedule()
            .map(one -> ", among them the scheduled ones in " + one.directory() + " on each member")
            .orElse("");
    String archive =
        member
            .config()
            .archive()
            .map(one -> " in " + one.place().describe() + ", until its retention has passed")
            .orElse(", if a member writes one");
    return report
        .addOutOfReach("the data files of the members, until you run holdfast defrag --erase")
        .addOutOfReach("existing backups" + scheduled)
        .addOutOfReach("the WAL archive" + archive)
        .addOutOfReach("the saved values of instances, until each has received the current ones")
        .build();
  }
}
