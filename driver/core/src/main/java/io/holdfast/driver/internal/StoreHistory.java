package io.holdfast.driver.internal;

import static io.holdfast.driver.internal.wire.RolloutMessages.unlessEmpty;

import io.holdfast.api.holdfastpb.HistoryEntry;
import io.holdfast.api.holdfastpb.HistoryGrpc;
import io.holdfast.api.holdfastpb.HistoryListRequest;
import io.holdfast.api.holdfastpb.HistoryListResponse;
import io.holdfast.api.holdfastpb.HistoryPurgeReport;
import io.holdfast.api.holdfastpb.HistoryPurgeRequest;
import io.holdfast.api.holdfastpb.HistoryRecordRequest;
import io.holdfast.api.holdfastpb.HistoryScope;
import io.holdfast.api.holdfastpb.RollbackRequest;
import io.holdfast.api.holdfastpb.RollbackResponse;
import io.holdfast.api.holdfastpb.RollbackStep;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.History;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.internal.wire.PlanMessages;
import io.holdfast.driver.internal.wire.RolloutMessages;
import io.holdfast.driver.rollout.KeyChange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Implements {@link History} with gRPC calls to the store. */
final class StoreHistory implements History {
  private final AdministrativeCalls calls;

  StoreHistory(AdministrativeCalls calls) {
    this.calls = calls;
  }

  @Override
  public Entries list(Scope scope, long before, int limit, boolean reveal) {
    if (limit < 1) {
      throw HoldfastException.invalidArgument("the limit must be at least 1");
    }
    HistoryListRequest.Builder request =
        HistoryListRequest.newBuilder().setScope(scope(scope)).setBefore(before).setReveal(reveal);
    List<Entry> entries = new ArrayList<>();
    Set<String> notes = new LinkedHashSet<>();
    do {
      request.setLimit(limit - entries.size());
      HistoryListResponse page =
          calls.read("history.list", HistoryGrpc.getListMethod(), request.build());
      page.getEntriesList().forEach(entry -> entries.add(entry(entry)));
      notes.addAll(page.getNotesList());
      request.setBefore(page.getBefore());
    } while (request.getBefore() != 0 && entries.size() < limit);
    return new Entries(List.copyOf(entries), request.getBefore() != 0, List.copyOf(notes));
  }

  private static Entry entry(HistoryEntry entry) {
    return new Entry(
        entry.getRevision(),
        Optional.of(entry.getTimeMillis()).filter(at -> at != 0).map(Instant::ofEpochMilli),
        unlessEmpty(entry.getUser()),
        unlessEmpty(entry.getMessage()),
        unlessEmpty(entry.getOrigin()),
        List.copyOf(entry.getKeysList()),
        PlanMessages.application(entry.getChanges()));
  }

  @Override
  public Rollback planRollback(Scope scope, long revision, boolean layerOnly, boolean reveal) {
    RollbackRequest request =
        RollbackRequest.newBuilder()
            .setScope(scope(scope))
            .setRevision(revision)
            .setLayerOnly(layerOnly)
            .setReveal(reveal)
            .build();
    return rollback(
        calls.read("history.planRollback", HistoryGrpc.getPlanRollbackMethod(), request));
  }

  @Override
  public Rollback planUndo(Scope scope, long revision, boolean reveal) {
    RollbackRequest request =
        RollbackRequest.newBuilder()
            .setScope(scope(scope))
            .setRevision(revision)
            .setUndo(true)
            .setKeepLaterChanges(true)
            .setReveal(reveal)
            .build();
    return rollback(calls.read("history.planUndo", HistoryGrpc.getPlanRollbackMethod(), request));
  }

  private static Rollback rollback(RollbackResponse found) {
    return new Rollback(
        found.getStepsList().stream().map(StoreHistory::step).toList(),
        unlessEmpty(found.getConflicts()),
        new Plan(
            found.getHeader().getRevision(),
            List.of(PlanMessages.application(found.getChanges())),
            found.getNotesList()));
  }

  private static List<KeyChange> step(RollbackStep step) {
    return step.getChangesList().stream()
        .map(change -> RolloutMessages.change(change).ifUnchangedSince(change.getModRevision()))
        .toList();
  }

  private static HistoryScope scope(Scope scope) {
    return HistoryScope.newBuilder()
        .setPrefix(scope.prefix())
        .setApplication(scope.application())
        .setProfile(scope.profile().orElse(""))
        .build();
  }

  @Override
  public void purge(String prefix, String application) {
    purge(prefix, application, false);
  }

  @Override
  public Purged purge(String prefix, String application, boolean keepRevisions) {
    HistoryPurgeRequest request =
        HistoryPurgeRequest.newBuilder()
            .setPrefix(prefix)
            .setApplication(application)
            .setKeepRevisions(keepRevisions)
            .build();
    HistoryPurgeReport report =
        calls.change("history.purge", HistoryGrpc.getPurgeMethod(), request).getPurge();
    return new Purged(
        report.getRemovedDrafts(),
        report.getCompactedRevision(),
        List.copyOf(report.getNotesList()),
        List.copyOf(report.getRemainingList()),
        List.copyOf(report.getOutOfReachList()));
  }

  @Override
  public void startRecording(String prefix) {
    record("history.startRecording", prefix, false);
  }

  @Override
  public void stopRecording(String prefix) {
    record("history.stopRecording", prefix, true);
  }

  private void record(String name, String prefix, boolean stop) {
    calls.change(
        name,
        HistoryGrpc.getRecordMethod(),
        HistoryRecordRequest.newBuilder().setPrefix(prefix).setStop(stop).build());
  }
}
